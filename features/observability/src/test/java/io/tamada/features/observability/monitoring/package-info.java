@NullMarked
package io.tamada.features.observability.monitoring;

import org.jspecify.annotations.NullMarked;
