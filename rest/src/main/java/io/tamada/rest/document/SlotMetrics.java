package io.tamada.rest.document;

import io.micrometer.core.instrument.Tags;
import io.tamada.core.postgres.ServerStatus;

/// The metrics of the local server's replication slots.
final class SlotMetrics {

    private SlotMetrics() {}

    static void write(Metrics metrics, ServerStatus status) {
        for (SlotStatus slot : SlotStatus.of(status)) {
            if (slot.retainedBytes() != null) {
                metrics.gauge(
                        "tamada_slot_retained_bytes",
                        "Amount of WAL that a replication slot retains, in bytes.",
                        Tags.of("slot", slot.name(), "active", Boolean.toString(slot.active())),
                        slot.retainedBytes().doubleValue());
            }
        }
    }
}
