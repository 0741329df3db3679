/// This package provides the current state of the cluster to the dashboard, to `tamada cluster
/// watch` and to Prometheus.
@NullMarked
package io.tamada.features.observability.monitoring;

import org.jspecify.annotations.NullMarked;
