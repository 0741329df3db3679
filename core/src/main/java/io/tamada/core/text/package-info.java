/// Comparison of names that people type.
@NullMarked
package io.tamada.core.text;

import org.jspecify.annotations.NullMarked;
