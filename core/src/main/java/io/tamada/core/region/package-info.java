/// This package holds what a member knows about promotions of the cluster's other region.
@NullMarked
package io.tamada.core.region;

import org.jspecify.annotations.NullMarked;
