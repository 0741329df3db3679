/// This package is the feature `health`.
@NullMarked
package io.tamada.features.health;

import org.jspecify.annotations.NullMarked;
