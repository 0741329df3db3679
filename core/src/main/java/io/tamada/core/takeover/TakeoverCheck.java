package io.tamada.core.takeover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The conditions of a fast failover that can be read from etcd.
public final class TakeoverCheck {

    private TakeoverCheck() {}

    /// Returns why the cluster must wait for the lease, or null if nothing in etcd says so.
    public static @Nullable String whyOff(ClusterConfig config, ClusterView view) {
        if (!config.fastFailover()) {
            return "tamada.fast_failover is off";
        }
        if (!config.synchronous().isOn() || config.standbyCluster()) {
            return "the cluster does not use synchronous replication";
        }
        if (config.pause() || !config.automaticFailover()) {
            return "the cluster is paused, or automatic failover is off";
        }
        if (view.failover() != null) {
            return "a switchover or a failover has been requested";
        }
        for (Member member : view.members()) {
            if (!member.fastFailover()) {
                return member.name()
                        + " runs Patroni or an earlier release of Tamada, or has not read the setting yet";
            }
        }
        SyncState sync = view.sync();
        if (sync == null
                || view.leader() == null
                || !sync.isLeader(view.leader().name())
                || sync.standbys().size() <= sync.quorum()) {
            return "the leader has no synchronous standby";
        }
        MemberName rebuilding = view.rebuilding();
        return rebuilding != null && sync.lists(rebuilding)
                ? "the synchronous standby " + rebuilding + " is being re-cloned"
                : null;
    }

    /// Returns why a failure of the primary would not lead to a takeover now, or null if it would.
    public static @Nullable String whyNotArmed(ClusterConfig config, ClusterView view) {
        String off = whyOff(config, view);
        if (off != null) {
            return off;
        }
        return switch (view.takeover().phase()) {
            case ARMED, PROPOSED -> null;
            case DISARMED -> view.takeover().detail();
            case VOID -> "the leader has not armed it yet";
        };
    }

    /// Returns why no synchronous standby would propose a takeover, or null if one would.
    public static @Nullable String whyNoProposer(ClusterView view, SyncState sync) {
        List<TakeoverSupport> candidates =
                view.members().stream()
                        .filter(it ->
                                sync.lists(it.name())
                                        && !it.tags().neverLeads()
                                        && it.whyNot() == null)
                        .map(Member::takeover)
                        .toList();
        if (candidates.contains(TakeoverSupport.REGULAR_HEARTBEATS)) {
            return null;
        }
        if (candidates.isEmpty()) {
            return "no synchronous standby may become the leader";
        }
        return candidates.contains(TakeoverSupport.IRREGULAR_HEARTBEATS)
                ? "a heartbeat has taken more than 400 ms within the last ten minutes"
                : "no synchronous standby gets responses to its heartbeats";
    }

    /// Returns whether the server is a primary that has allowed a takeover, and gets no heartbeats.
    public static boolean isUnwatched(ClusterView view, ServerStatus status) {
        TakeoverState takeover = view.takeover();
        return (takeover.isProposed() || takeover.phase() == TakeoverState.TakeoverPhase.ARMED)
                && !status.inRecovery()
                && !status.synchronous().receivesHeartbeats();
    }

    /// Returns the address of the running primary, or null if there is none or if it is this
    /// member.
    public static @Nullable Upstream remotePrimary(ClusterView view, MemberName self) {
        Member primary = view.runningPrimary();
        return primary == null || primary.name().equals(self)
                ? null
                : Upstream.ofConnUrl(primary.connUrl());
    }

    /// Returns whether etcd looks as it does between the two transactions of another member's
    /// takeover. Only that member can be elected then.
    public static boolean isOtherTakingOver(
            ClusterConfig config, ClusterView view, MemberName self) {
        SyncState sync = view.sync();
        return config.fastFailover()
                && config.synchronous().isOn()
                && view.leader() == null
                && view.failover() == null
                && sync != null
                && sync.standbys().isEmpty()
                && !sync.isLeader(self)
                && view.members().stream().anyMatch(it -> sync.isLeader(it.name()));
    }
}
