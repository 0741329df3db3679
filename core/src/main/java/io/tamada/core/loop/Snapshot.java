package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.time.Monotonic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state that the HA loop knew at the end of its last cycle. The REST API and the metrics read
/// this state instead of querying the DCS or the server.
///
/// @param at when the cycle ended.
/// @param view the last state that was read from the DCS; null if no read has succeeded yet.
/// @param viewAt when that read was started; null if no read has succeeded yet.
/// @param self this member's record as it was last published; null before the first publication.
///     While the only node cannot reach etcd, it is the record that would be published.
/// @param whyNot why this member is not eligible to become the leader; null if no reason is known.
/// @param failsafeActive whether a leader is running in failsafe mode, either this member or one
///     that this member has acknowledged.
/// @param ticks the number of cycles so far.
/// @param leaderChanges the number of leader changes that this agent has observed.
/// @param rejoinState this member's progress in rejoining the cluster.
public record Snapshot(
        Monotonic at,
        @Nullable ClusterView view,
        @Nullable Monotonic viewAt,
        @Nullable String storeFailure,
        ClusterConfig config,
        LeaseTiming timing,
        LeaderLease lease,
        LocalPostgres postgres,
        FencingStatus fencing,
        Decision decision,
        @Nullable Member self,
        @Nullable String whyNot,
        boolean failsafeActive,
        long ticks,
        long leaderChanges,
        RejoinState rejoinState) {

    /// Returns whether the next cycle needs a fresh server status, because it may run a leader race
    /// or is waiting to unblock client connections or to replace a synchronous standby. A status
    /// that is a second old would cost an additional cycle.
    public boolean wantsFreshStatus() {
        return (lease instanceof LeaderLease.Vacant && !postgres.isDown())
                || decision.rule() == RuleId.GATE_SHUT
                || decision.rule() == RuleId.SYNC_CATCHES_UP;
    }

    /// Returns the view by which clients are routed, or null if the members are unknown. The only
    /// node does not need etcd to know its primary.
    public @Nullable ClusterView routingView() {
        return self != null && decision.rule() == RuleId.STORE_SILENT_ONLY_NODE
                ? ClusterView.EMPTY
                        .with()
                        .leader(new LeaderKey(self.name(), 0, 0, 0))
                        .members(List.of(self))
                        .config(config)
                        .build()
                : view;
    }

    /// Returns whether this member is the only node, and has pinned the leader lock for that
    /// reason.
    public boolean holdsPinnedLock() {
        // An agent that has never reached etcd has no view.
        return decision.rule() == RuleId.STORE_SILENT_ONLY_NODE
                || ((lease instanceof LeaderLease.Held || lease instanceof LeaderLease.Unconfirmed)
                        && view != null
                        && view.hasPinnedLock());
    }
}
