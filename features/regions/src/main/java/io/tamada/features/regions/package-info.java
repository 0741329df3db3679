/// Links a cluster with a standby cluster in another region, and moves the primary between them.
@NullMarked
package io.tamada.features.regions;

import org.jspecify.annotations.NullMarked;
