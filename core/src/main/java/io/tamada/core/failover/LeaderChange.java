package io.tamada.core.failover;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.lease.LeaseState;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A failover or switchover that is in progress, as it is shown to operators. No decision depends
/// on it. [LeaderChangeDetector] finds it.
///
/// @param candidates the members that can take over; empty once the new leader is elected.
/// @param inTransition the members that are stopped or not streaming only because of this change.
/// @param detail what is happening, as a clause without a final period.
public record LeaderChange(
        LeaderChangeKind kind,
        LeaderChangePhase phase,
        List<String> candidates,
        Set<String> inTransition,
        String detail) {

    public enum LeaderChangeKind {
        FAILOVER,
        SWITCHOVER;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public enum LeaderChangePhase {
        /// The leader is stepping down.
        STEP_DOWN,
        /// The leader has failed, and its lease has not expired yet.
        LEASE_EXPIRY,
        /// No member holds the leader lock.
        ELECTION,
        /// The new leader is being promoted.
        PROMOTION,
        /// The new leader is running, and the other members are connecting to it.
        RECONNECTION;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What an observer knows in addition to the keys in etcd.
    ///
    /// @param nowEpochMillis tells whether a scheduled switchover is due.
    /// @param unreachable the members whose REST API was queried and did not answer.
    /// @param lease the leader's lease; null if it is not known.
    /// @param leaderShutsDown whether the leader's agent reports that it is shutting down.
    /// @param predecessor null if no earlier leader is known.
    /// @param declining the members that have left the leader lock free for longer than an election
    ///     takes.
    @RecordBuilder
    public record Evidence(
            long nowEpochMillis,
            Set<String> unreachable,
            @Nullable LeaseState lease,
            boolean leaderShutsDown,
            @Nullable Predecessor predecessor,
            Set<String> declining)
            implements LeaderChangeEvidenceBuilder.With {

        public static Evidence none(long nowEpochMillis) {
            return new Evidence(
                    nowEpochMillis,
                    Collections.emptySortedSet(),
                    null,
                    false,
                    null,
                    Collections.emptySortedSet());
        }
    }

    /// The leader before the current one, or the last leader while there is none.
    ///
    /// @param planned whether it stepped down for a switchover or a shutdown.
    /// @param sinceElection how long its successor has held the lock; null if that is not known, or
    ///     if the change of leader is known to be complete.
    public record Predecessor(String name, boolean planned, @Nullable Duration sinceElection) {}

    public String message() {
        return (kind == LeaderChangeKind.FAILOVER ? "Failover" : "Switchover")
                + " in progress: "
                + detail
                + ".";
    }

    /// Whether a failure has left the cluster without a working primary for now.
    public boolean isOutage() {
        return kind == LeaderChangeKind.FAILOVER && phase != LeaderChangePhase.RECONNECTION;
    }
}
