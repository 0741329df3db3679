/// This package tells operators what the failure of each site would mean.
@NullMarked
package io.tamada.features.sites;

import org.jspecify.annotations.NullMarked;
