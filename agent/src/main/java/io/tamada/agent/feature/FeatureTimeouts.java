package io.tamada.agent.feature;

import java.time.Duration;

/// The limits after which the agent considers a callback of a feature hung.
///
/// @param callback for the callbacks on the feature's own thread. Nobody waits for them, so the
///     limit only decides when the hang is reported.
/// @param query for the status, the checks and the metrics, for which a REST client waits.
/// @param closeAfterStop for closing the features after PostgreSQL has been stopped and the leader
///     lock has been released. Child processes need this time to exit.
/// @param closeForRestart for closing the features while PostgreSQL keeps running. It is short,
///     because the lease is not renewed until the next agent has started.
record FeatureTimeouts(
        Duration callback, Duration query, Duration closeAfterStop, Duration closeForRestart) {

    static final FeatureTimeouts DEFAULTS =
            new FeatureTimeouts(
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(2),
                    Duration.ofSeconds(12),
                    Duration.ofSeconds(1));
}
