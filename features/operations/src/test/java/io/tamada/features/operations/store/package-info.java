@NullMarked
package io.tamada.features.operations.store;

import org.jspecify.annotations.NullMarked;
