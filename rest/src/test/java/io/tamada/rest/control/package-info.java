@NullMarked
package io.tamada.rest.control;

import org.jspecify.annotations.NullMarked;
