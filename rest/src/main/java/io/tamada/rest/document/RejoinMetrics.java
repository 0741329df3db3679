package io.tamada.rest.document;

import io.micrometer.core.instrument.Tags;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;

/// The metrics of a member that is rejoining the cluster.
final class RejoinMetrics {

    private RejoinMetrics() {}

    static void write(Metrics metrics, Snapshot snapshot) {
        RejoinNote note = snapshot.rejoinState().note();
        Long unchanged = RejoinStatus.secondsWithoutProgress(snapshot);
        for (RejoinStep step : RejoinStep.values()) {
            metrics.gauge(
                    "tamada_rejoin_rung",
                    "1 for the rejoin stage that this member is in, 0 for the other stages.",
                    Tags.of("rung", step.label()),
                    note != null && note.step() == step ? 1 : 0);
        }
        metrics.gauge(
                "tamada_rejoin_attempt",
                "Number of the attempt in the current rejoin stage, 0 if this member is"
                        + " not rejoining.",
                note == null ? 0 : note.attempt());
        metrics.gauge(
                "tamada_rejoin_unchanged_seconds",
                "Seconds since the current rejoin stage last made progress.",
                unchanged == null ? 0 : unchanged.doubleValue());
    }
}
