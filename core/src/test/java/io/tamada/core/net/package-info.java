/// Tests the classes of `io.tamada.core.net`.
@NullMarked
package io.tamada.core.net;

import org.jspecify.annotations.NullMarked;
