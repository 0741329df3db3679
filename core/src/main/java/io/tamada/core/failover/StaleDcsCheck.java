package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Whether etcd knows less about the cluster than this member has recorded.
///
/// An etcd that was wiped or restored from an old snapshot knows nothing about the writes that were
/// acknowledged since. The members have to supply that information. A majority of the recorded
/// members includes one that took part in the last change of leader, and the most advanced of them
/// wins.
public enum StaleDcsCheck {
    NONE,

    /// etcd shows no cluster, but a cluster existed or was being bootstrapped.
    WIPED,

    /// etcd shows no cluster, but its revision has not regressed. The cluster's keys were deleted,
    /// for example by `tamada cluster remove`.
    REMOVED,

    /// etcd shows the cluster as it was before its newest timeline, or at a lower revision than
    /// before. Linearizable reads never regress otherwise.
    OUTDATED;

    /// @param hasGoneBack whether a revision is lower than one that was read before.
    public static StaleDcsCheck of(
            ClusterView view, @Nullable ClusterRecord record, boolean hasGoneBack) {
        if (record == null || record.system() == null) {
            // This member has not been in a cluster yet, but a cluster that was being bootstrapped
            // when it last read etcd may be running.
            return hasGoneBack && !(view.initialization() instanceof Initialization.Done)
                    ? WIPED
                    : NONE;
        }
        return switch (view.initialization()) {
            case Initialization.Absent() -> hasGoneBack ? WIPED : REMOVED;
            // The cluster is already initialized, so etcd was wiped or restored to the time of the
            // bootstrap.
            case Initialization.InProgress _ -> hasGoneBack ? OUTDATED : NONE;
            case Initialization.Done(SystemIdentifier system) ->
                    system.equals(record.system())
                                    && (view.history().current().isBefore(record.timeline())
                                            || hasGoneBack)
                            ? OUTDATED
                            : NONE;
        };
    }

    /// Returns why an ineligible member that is ahead prevents a promotion, or null if no such
    /// member is ahead by more than the permitted loss.
    ///
    /// Normally the `status` and `sync` keys record the last leader's position, and ineligible
    /// members are left out of the race. If etcd has lost those keys, only the positions that the
    /// members report remain.
    ///
    /// @param own the server of the member that would become the leader.
    public static @Nullable String whyBehindBarred(
            ServerStatus own, List<PeerReport> peers, ClusterConfig config) {
        long bound = config.synchronous().isOn() ? 0 : config.maximumLagOnFailoverBytes();
        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Answered answered
                    && answered.tags().neverLeads()
                    && LeaderRace.compare(answered, own) > 0
                    && (!own.timeline().equals(answered.timeline())
                            || answered.position().bytesSince(own.position()) > bound)) {
                return "%s is not eligible, but is ahead: timeline %s, %s; this member: timeline %s, %s"
                        .formatted(
                                answered.name(),
                                answered.timeline() == null
                                        ? "unknown"
                                        : answered.timeline().toString(),
                                answered.position(),
                                own.timeline(),
                                own.position());
            }
        }
        return null;
    }

    /// Returns why too few members respond to determine the most advanced one, or null if there are
    /// enough.
    ///
    /// A member that has all acknowledged commits must be among them. With asynchronous replication
    /// no member is guaranteed to have them all, and a majority is required so that two partitions
    /// never decide separately. In synchronous mode, the leader and the standbys of the lost `sync`
    /// key have them. That includes at least one standby in strict mode, and possibly only the
    /// leader otherwise.
    public static @Nullable String whyTooFew(
            ClusterRecord record,
            MemberName self,
            List<PeerReport> peers,
            ClusterConfig.SyncSettings synchronous) {
        SortedSet<String> missing = new TreeSet<>(record.members().keySet());
        int recorded = missing.size();
        missing.remove(self.value());
        for (PeerReport peer : peers) {
            boolean isKnown =
                    switch (peer) {
                        // A member that is replaying its local WAL has no position to compare yet.
                        case PeerReport.Answered answered -> !answered.replaysOwn();
                        case PeerReport.WithoutData _ -> true;
                        case PeerReport.Unreachable _ -> false;
                    };
            if (isKnown) {
                missing.remove(peer.name().value());
            }
        }
        int mayMiss = (recorded - 1) / 2;
        if (synchronous.isOn()) {
            mayMiss = synchronous.strict() ? Math.min(1, mayMiss) : 0;
        }
        return missing.size() <= mayMiss
                ? null
                : "%d of %d recorded members respond, but %d are needed; missing: %s"
                        .formatted(
                                recorded - missing.size(),
                                recorded,
                                recorded - mayMiss,
                                String.join(", ", missing));
    }
}
