@NullMarked
package io.tamada.platform.log;

import org.jspecify.annotations.NullMarked;
