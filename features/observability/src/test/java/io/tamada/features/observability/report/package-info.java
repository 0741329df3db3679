@NullMarked
package io.tamada.features.observability.report;

import org.jspecify.annotations.NullMarked;
