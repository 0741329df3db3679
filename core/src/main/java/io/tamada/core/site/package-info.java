/// This package decides what the sites of the members mean for commits and for a failover.
@NullMarked
package io.tamada.core.site;

import org.jspecify.annotations.NullMarked;
