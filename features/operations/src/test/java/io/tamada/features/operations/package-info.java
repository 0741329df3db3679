@NullMarked
package io.tamada.features.operations;

import org.jspecify.annotations.NullMarked;
