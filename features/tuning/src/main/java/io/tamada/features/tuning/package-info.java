/// This package is the feature `tuning`.
@NullMarked
package io.tamada.features.tuning;

import org.jspecify.annotations.NullMarked;
