@NullMarked
package io.tamada.core.loop;

import org.jspecify.annotations.NullMarked;
