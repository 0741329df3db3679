/// What people and Prometheus are shown: meters, and the overview of the dashboard.
@NullMarked
package io.tamada.features.observability.monitoring;

import org.jspecify.annotations.NullMarked;
