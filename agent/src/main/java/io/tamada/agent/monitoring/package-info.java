/// What people and Prometheus are shown: meters, and the overview of the dashboard.
@NullMarked
package io.tamada.agent.monitoring;

import org.jspecify.annotations.NullMarked;
