package io.tamada.rest.document;

import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;

/// The rungs of the fencing ladder outside the agent's process; those that are off are left out.
final class FencingMetrics {

    private FencingMetrics() {}

    static void write(Metrics metrics, FencingStatus fencing) {
        layer(metrics, "tamada_guard", fencing.guard());
        if (fencing.guard().state() != LayerState.OFF) {
            metrics.counter(
                    "tamada_guard_kills_total",
                    "Processes that the guard has killed since it began.",
                    fencing.guard().kills());
            metrics.counter(
                    "tamada_guard_repairs_total",
                    "How often this agent had to put another guard in place.",
                    fencing.guard().repairs());
        }
        layer(metrics, "tamada_watchdog", fencing.watchdog());
    }

    private static void layer(Metrics metrics, String name, Layer layer) {
        if (layer.state() == LayerState.OFF) {
            return;
        }
        metrics.gauge(
                name + "_ready",
                "1 if it is there, 0 if it is wanted and is not.",
                layer.state() != LayerState.UNAVAILABLE);
        metrics.gauge(
                name + "_armed",
                "1 if it has a deadline, 0 otherwise.",
                layer.state() == LayerState.ARMED);
        metrics.gauge(
                name + "_fired",
                "1 if the deadline has passed and no server may run, 0 otherwise.",
                layer.state() == LayerState.FIRED);
    }
}
