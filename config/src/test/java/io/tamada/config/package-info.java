@NullMarked
package io.tamada.config;

import org.jspecify.annotations.NullMarked;
