/// This package serves the metric history, the queries, the logs and the settings schema.
@NullMarked
package io.tamada.features.insights;

import org.jspecify.annotations.NullMarked;
