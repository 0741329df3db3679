package io.tamada.rest.document;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;

/// The metrics of the fencing layers outside the agent's process. Disabled layers are omitted.
final class FencingMetrics {

    private FencingMetrics() {}

    static void write(Metrics metrics, FencingStatus fencing) {
        layer(metrics, "tamada_guard", "guard", fencing.guard());
        if (fencing.guard().state() != LayerState.OFF) {
            metrics.counter(
                    "tamada_guard_kills_total",
                    "Number of processes that the guard has killed since it started.",
                    fencing.guard().kills());
            metrics.counter(
                    "tamada_guard_repairs_total",
                    "Number of times that this agent had to replace the guard process.",
                    fencing.guard().repairs());
        }
        layer(metrics, "tamada_watchdog", "watchdog", fencing.watchdog());
    }

    private static void layer(Metrics metrics, String name, String subject, Layer layer) {
        if (layer.state() == LayerState.OFF) {
            return;
        }
        metrics.gauge(
                name + "_ready",
                "1 if the " + subject + " is available, 0 if it is enabled but unavailable.",
                layer.state() != LayerState.UNAVAILABLE);
        metrics.gauge(
                name + "_armed",
                "1 if the " + subject + " is armed with a deadline, 0 otherwise.",
                layer.state() == LayerState.ARMED);
        metrics.gauge(
                name + "_fired",
                "1 if the deadline of the "
                        + subject
                        + " has passed and no server may run, 0 otherwise.",
                layer.state() == LayerState.FIRED);
    }
}
