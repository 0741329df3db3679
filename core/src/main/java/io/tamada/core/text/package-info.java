/// Quotes text, and suggests the intended name after a spelling mistake.
@NullMarked
package io.tamada.core.text;

import org.jspecify.annotations.NullMarked;
