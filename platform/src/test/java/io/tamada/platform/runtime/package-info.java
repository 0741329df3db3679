@NullMarked
package io.tamada.platform.runtime;

import org.jspecify.annotations.NullMarked;
