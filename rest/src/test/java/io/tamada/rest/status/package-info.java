@NullMarked
package io.tamada.rest.status;

import org.jspecify.annotations.NullMarked;
