package io.tamada.features.observability.monitoring;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.MemberHealth;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChangeDetector;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// Remembers when streaming replication was interrupted, and when it could resume.
final class StreamingTracker {

    private @Nullable Monotonic streamingStoppedAt;
    private boolean primaryMissing;
    private @Nullable Monotonic primaryReturnedAt;

    /// Called for every view that the HA loop reads.
    synchronized void observed(ClusterView view, LeaderChange.Evidence evidence, Monotonic at) {
        if (!MemberHealth.leaderServes(view)) {
            primaryMissing = true;
        } else if (primaryMissing) {
            primaryMissing = false;
            primaryReturnedAt = at;
        }
        if (!new LeaderChangeDetector(view, evidence).noStandbyStreams()) {
            streamingStoppedAt = null;
        } else if (streamingStoppedAt == null) {
            streamingStoppedAt = at;
        }
    }

    /// Whether the standbys had already stopped streaming at the given time. Only a response to a
    /// request that was sent afterwards shows that the leader's failure is not the cause.
    synchronized boolean streamingHadStopped(Monotonic at) {
        return streamingStoppedAt != null && at.isAtOrAfter(streamingStoppedAt);
    }

    /// Whether standbys may still be reconnecting, for example after a restart of the primary.
    synchronized boolean primaryIsNew(Monotonic now) {
        return primaryReturnedAt != null
                && now.isBefore(primaryReturnedAt.plus(LeaderChangeDetector.RECONNECT_TIMEOUT));
    }
}
