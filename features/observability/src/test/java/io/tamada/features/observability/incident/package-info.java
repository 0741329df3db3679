@NullMarked
package io.tamada.features.observability.incident;

import org.jspecify.annotations.NullMarked;
