@NullMarked
package io.tamada.features.observability;

import org.jspecify.annotations.NullMarked;
