@NullMarked
package io.tamada.config.mapping;

import org.jspecify.annotations.NullMarked;
