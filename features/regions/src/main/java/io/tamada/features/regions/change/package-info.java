/// The durable operations that make this region the primary one.
@NullMarked
package io.tamada.features.regions.change;

import org.jspecify.annotations.NullMarked;
