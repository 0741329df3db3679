package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.failover.PromotionFacts.RecoveredEtcd;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.wal.Timeline;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Prepares the promotion that follows `tamada node recover-etcd`.
public final class RecoveredEtcdRules {

    private RecoveredEtcdRules() {}

    /// @param record what the node has last recorded of its cluster; null if there is nothing.
    public static RecoveredEtcd facts(MemberName self, @Nullable ClusterRecord record) {
        return new RecoveredEtcd(self.value(), role(self, record));
    }

    private static RecoveredEtcd.LastRole role(MemberName self, @Nullable ClusterRecord record) {
        if (record == null || record.leader() == null) {
            return RecoveredEtcd.LastRole.UNKNOWN;
        }
        if (self.equals(record.leader())) {
            return RecoveredEtcd.LastRole.PRIMARY;
        }
        SyncState sync = record.leaderState().sync();
        if (sync == null) {
            return RecoveredEtcd.LastRole.IN_ASYNCHRONOUS_CLUSTER;
        }
        return sync.lists(self)
                ? RecoveredEtcd.LastRole.SYNCHRONOUS_STANDBY
                : RecoveredEtcd.LastRole.NOT_SYNCHRONOUS;
    }

    /// Returns the other members that the recorded `sync` key names, including its leader. The
    /// result is empty if that key lists no standby.
    public static List<String> synchronousPeers(MemberName self, @Nullable ClusterRecord record) {
        SyncState sync = record == null ? null : record.leaderState().sync();
        if (sync == null || sync.standbys().isEmpty()) {
            return List.of();
        }
        return Stream.concat(Stream.ofNullable(sync.leader()), sync.standbys().stream())
                .filter(name -> !name.equalsIgnoreCase(self.value()))
                .toList();
    }

    /// Returns the timeline after which the next promotion begins. Each etcd member skips a
    /// different number, in case two of them are recovered separately.
    ///
    /// @param known the etcd cluster before the recovery.
    public static Timeline timelineToClaim(
            ClusterView view, @Nullable ClusterRecord record, KnownCluster known) {
        int newest = FailsafeRaceRule.newestTimeline(view).id();
        if (record != null) {
            newest =
                    Math.max(
                            newest,
                            Math.max(
                                    record.timeline().id(),
                                    record.leaderState().highestTimeline().id()));
        }
        int position =
                known.members().stream()
                        .sorted(
                                Comparator.comparing((EtcdMember it) -> !it.learner())
                                        .thenComparingLong(EtcdMember::id))
                        .map(EtcdMember::id)
                        .toList()
                        .indexOf(known.memberId());
        return new Timeline(newest + PromotionRule.SKIPPED_TIMELINES * (Math.max(0, position) + 1));
    }

    /// Returns whether the recovery deletes the leader lock. The record of another holder may be
    /// outdated, and this member would discard WAL that only it has left in order to follow that
    /// leader.
    public static boolean deletesLeaderLock(MemberName self, ClusterView view) {
        return view.leader() != null && !view.leader().name().equals(self);
    }

    /// Returns what the `sync` key says after the recovery, or null if it stays as it is. The last
    /// primary of two nodes has given up its standby, so it does not wait for that standby to
    /// return.
    public static @Nullable SyncState syncAfter(
            MemberName self, ClusterView view, KnownCluster known) {
        SyncState sync = view.sync();
        return sync != null
                        && sync.isLeader(self)
                        && sync.standbys().size() == 1
                        && known.members().size() == 2
                        && known.members().stream()
                                .allMatch(it -> it.learner() == (it.id() != known.memberId()))
                ? SyncState.leaderOnly(self)
                : null;
    }

    /// Returns why the remaining members will not elect a leader, or null if they may.
    ///
    /// @param remaining the reachable members that have data.
    public static @Nullable String whyNoElection(ClusterView view, List<MemberName> remaining) {
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        if (remaining.isEmpty()) {
            return "no reachable node has the data of PostgreSQL";
        }
        String first = null;
        for (MemberName member : remaining) {
            String why = SyncRace.whyNotElected(member, remaining, config, view);
            if (why == null) {
                return null;
            }
            first =
                    first == null
                            ? "%s cannot be elected, because %s".formatted(member, why)
                            : first;
        }
        return first;
    }
}
