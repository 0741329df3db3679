@NullMarked
package io.tamada.platform.json;

import org.jspecify.annotations.NullMarked;
