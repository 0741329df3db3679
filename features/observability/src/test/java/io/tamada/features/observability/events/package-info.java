@NullMarked
package io.tamada.features.observability.events;

import org.jspecify.annotations.NullMarked;
