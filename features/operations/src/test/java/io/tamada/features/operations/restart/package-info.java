@NullMarked
package io.tamada.features.operations.restart;

import org.jspecify.annotations.NullMarked;
