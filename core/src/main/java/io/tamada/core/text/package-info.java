/// Compares names that users type, in order to suggest the intended name after a spelling mistake.
@NullMarked
package io.tamada.core.text;

import org.jspecify.annotations.NullMarked;
