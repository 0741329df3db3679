@NullMarked
package io.tamada.platform.process;

import org.jspecify.annotations.NullMarked;
