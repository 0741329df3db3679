/// Creates and destroys dedicated clusters on the machines of a host cluster.
@NullMarked
package io.tamada.features.clusters;

import org.jspecify.annotations.NullMarked;
