/// This package is what other features may use of the dedicated clusters.
@NullMarked
package io.tamada.features.clusters.shared;

import org.jspecify.annotations.NullMarked;
