package io.tamada.features.api;

import io.micrometer.core.instrument.MeterRegistry;
import io.tamada.core.loop.Snapshot;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The part of a feature that runs inside the agent. Every method is optional.
///
/// The agent never calls a feature on the thread of the HA loop. If a method throws or does not
/// return, the agent logs the problem, reports it in `tamada doctor`, and continues.
///
/// [#start], [#observe], [#handle] and [#close] are called one at a time on the feature's own
/// thread. They must return within a few seconds, so longer work belongs in [FeatureThreads]. The
/// other methods are called on other threads at any time after `start` has returned, and must
/// answer from memory.
public interface Feature {

    /// The [#observationInterval] of a feature that has no periodic work.
    Duration UNTIL_CHANGE = Duration.ofDays(365);

    /// Describes what happens to PostgreSQL when the agent exits.
    enum CloseReason {
        /// The agent has stopped PostgreSQL, so the feature stops its child processes too.
        SERVER_STOPPED,
        /// The agent leaves PostgreSQL as it is: for a hot restart of the agent, while the cluster
        /// is paused, or because the agent could not start. Child processes keep running.
        SERVER_UNCHANGED
    }

    /// Called once, when the agent has locked its state directory. The agent may not be connected
    /// to etcd yet. If this method throws, the feature is not called again, except for [#close].
    default void start() throws Exception {}

    /// Receives the result of a cycle of the HA loop. A feature that is busy skips to the latest
    /// snapshot, unless [#observesEverySnapshot] returns true.
    default void observe(Snapshot snapshot) throws Exception {}

    /// Whether [#observe] receives every snapshot in order. The queue is bounded: if the feature
    /// falls far behind, the oldest snapshots are dropped and `tamada doctor` reports it.
    default boolean observesEverySnapshot() {
        return false;
    }

    /// Returns how long the feature needs no snapshot while nothing but WAL positions and lease
    /// renewals changes. Every other change, such as that of a setting, a role or a member, is
    /// delivered at once. The agent asks again after each call on the feature's thread.
    ///
    /// A feature that is not in use returns [#UNTIL_CHANGE], so that it costs no wake-up. A feature
    /// that does not implement [#observe] need not implement this method either.
    default Duration observationInterval() {
        return Duration.ZERO;
    }

    /// Receives an event that snapshots do not show, in order with the snapshots.
    default void handle(AgentEvent event) throws Exception {}

    /// Registers the feature's meters. Called once, after the first snapshot has been observed. The
    /// registry adds the labels `scope` and `name`.
    default void bindMetrics(MeterRegistry registry) {}

    /// Called before each scrape of `/metrics`, to update meters whose labels vary.
    default void refreshMetrics() {}

    /// Adds this member's findings for `tamada doctor`, which prefixes them with the member's name.
    /// The findings are served without authentication, so they must not contain a secret.
    default void check(Diagnosis diagnosis) {}

    /// Returns the feature's section of `GET /v1/features` as a record or a JSON tree, or null if
    /// it has none. The section is served without authentication, so it must not contain a secret.
    default @Nullable Object status() {
        return null;
    }

    /// Called once when the agent exits, while the connection to etcd is still open. Afterwards the
    /// agent interrupts the threads that the feature has started with [FeatureThreads].
    default void close(CloseReason reason) throws Exception {}
}
