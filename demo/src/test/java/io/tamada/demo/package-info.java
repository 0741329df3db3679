@NullMarked
package io.tamada.demo;

import org.jspecify.annotations.NullMarked;
