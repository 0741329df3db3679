@NullMarked
package io.tamada.platform.os;

import org.jspecify.annotations.NullMarked;
