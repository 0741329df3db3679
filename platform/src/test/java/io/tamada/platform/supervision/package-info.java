@NullMarked
package io.tamada.platform.supervision;

import org.jspecify.annotations.NullMarked;
