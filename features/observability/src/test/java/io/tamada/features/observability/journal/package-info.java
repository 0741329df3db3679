@NullMarked
package io.tamada.features.observability.journal;

import org.jspecify.annotations.NullMarked;
