package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Timeline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The part of the leader race that depends on synchronous mode.
///
/// The `sync` key defines which sets of standbys together have every acknowledged commit. A new
/// leader must be in such a set, must have queried the other members of the set, and must have
/// found none of them ahead. The leader that wrote the key has every commit itself.
public final class SyncRace {

    private SyncRace() {}

    /// Returns the content of the `sync` key if it applies. Returns null if synchronous mode is
    /// off, or if no leader has written the key since the mode was turned on, so that nothing is
    /// guaranteed yet.
    ///
    /// The key also applies to a cluster that has been demoted to a standby cluster, because the
    /// demotion can be undone until the cluster has followed another primary.
    public static @Nullable SyncState active(ClusterConfig config, ClusterView view) {
        return isWanted(config, view) ? view.sync() : null;
    }

    /// Returns whether the `sync` key would apply if it existed.
    public static boolean isWanted(ClusterConfig config, ClusterView view) {
        return config.electionMode() != SynchronousMode.OFF
                && !(config.standbyCluster() && hasFollowedAnotherPrimary(view));
    }

    /// Returns what the `sync` key must say from the moment at which a standby cluster gets this
    /// configuration, or null if the key stays as it is. Only the leader has been compared with the
    /// source, so no other member may take its place.
    public static @Nullable SyncState atPromotion(
            MemberName leader, ClusterView before, ClusterConfig after) {
        ClusterConfig config = before.config();
        return config != null
                        && config.standbyCluster()
                        && active(config, before) == null
                        && after.synchronous().isOn()
                ? SyncState.leaderOnly(leader)
                : null;
    }

    /// Returns whether a timeline that no member has claimed has begun since the key was written.
    private static boolean hasFollowedAnotherPrimary(ClusterView view) {
        Timeline claimed = Objects.requireNonNullElse(view.claimedTimeline(), Timeline.FIRST);
        return view.history().current().isAfter(claimed)
                && view.historyRevision() > view.syncRevision();
    }

    /// Returns why nothing is guaranteed, if the key does not apply.
    static String whyInactive(ClusterConfig config) {
        return config.synchronous().isOn()
                ? "etcd has no record of the synchronous standbys (etcd key 'sync')"
                : "replication is asynchronous";
    }

    /// Returns why this member is not eligible, regardless of its data, or null if it is eligible.
    public static @Nullable String whyForbidden(
            MemberName self, ClusterConfig config, ClusterView view) {
        SyncState sync = active(config, view);
        if (sync == null || sync.isLeader(self)) {
            return null;
        }
        boolean quorumMode = config.electionMode() == SynchronousMode.QUORUM;
        if (sync.lists(self) || (quorumMode && !sync.standbys().isEmpty())) {
            return null;
        }
        return notListed(sync);
    }

    /// Predicts why the `sync` key would keep a candidate from being elected if only these standbys
    /// responded, or returns null if it would not. A candidate fetches the WAL of the others, so
    /// all of them are assumed to be at the same position.
    static @Nullable String whyNotElected(
            MemberName candidate,
            List<MemberName> remaining,
            ClusterConfig config,
            ClusterView view) {
        String forbidden = whyForbidden(candidate, config, view);
        SyncState sync = active(config, view);
        if (forbidden != null || sync == null || sync.isLeader(candidate)) {
            return forbidden;
        }
        List<MemberName> others = remaining.stream().filter(it -> !it.equals(candidate)).toList();
        return whyTooFewVotes(candidate, sync, others, List.of());
    }

    private static String notListed(SyncState sync) {
        return "it is not a synchronous standby: etcd lists %s for the most recent leader, %s (etcd key 'sync')"
                .formatted(
                        sync.standbys().isEmpty() ? "none" : String.join(", ", sync.standbys()),
                        sync.leader());
    }

    /// Returns why this running primary may not continue, or null if it may. Only the recorded
    /// leader upholds the guarantee, because another member may have been promoted and may have
    /// acknowledged commits since.
    static @Nullable String whyPrimaryForbidden(
            MemberName self, ClusterConfig config, ClusterView view) {
        SyncState sync = active(config, view);
        return sync == null || sync.isLeader(self)
                ? null
                : "etcd records %s as the synchronous leader (etcd key 'sync')"
                        .formatted(sync.leader());
    }

    /// Returns whether this peer's position matters when members compare their data. Without a
    /// quorum, every listed standby has all acknowledged commits. Other members can then be
    /// ignored, even if they are ahead by unacknowledged commits. The same applies to the former
    /// leader, unless it is this member.
    static boolean counts(
            MemberName self, MemberName peer, ClusterConfig config, ClusterView view) {
        SyncState sync = active(config, view);
        if (sync == null) {
            return true;
        }
        if (sync.isLeader(peer)) {
            return false;
        }
        // If the key lists no standby, only its leader is eligible, and that leader waits for no
        // other member.
        boolean anybody =
                config.electionMode() == SynchronousMode.QUORUM && !sync.standbys().isEmpty();
        return anybody || sync.lists(peer);
    }

    /// Returns why the candidate may lack an acknowledged commit, or null if it has them all.
    static @Nullable String whyCommitsMayBeMissing(PromotionFacts.Election facts) {
        MemberName self = facts.candidate();
        SyncState sync = active(facts.config(), facts.view());
        if (sync == null) {
            return whyInactive(facts.config());
        }
        List<MemberName> notAhead = new ArrayList<>();
        List<MemberName> unknown = new ArrayList<>();
        for (PeerReport peer : facts.peers()) {
            if (peer instanceof PeerReport.Answered answered && answered.replaysOwn()) {
                unknown.add(answered.name());
            } else if (peer instanceof PeerReport.Answered answered
                    && LeaderRace.compare(answered, facts.own()) <= 0) {
                notAhead.add(answered.name());
            }
        }
        if (sync.isLeader(self)) {
            return null;
        }
        return sync.standbys().isEmpty()
                ? notListed(sync)
                : whyTooFewVotes(self, sync, notAhead, unknown);
    }

    /// @param notAhead the peers that responded and are not ahead of this member.
    /// @param unknown the peers that responded but do not know the end of their WAL yet. They may
    ///     be ahead of this member, so they have no vote.
    private static @Nullable String whyTooFewVotes(
            MemberName self, SyncState sync, List<MemberName> notAhead, List<MemberName> unknown) {
        int votes = sync.lists(self) ? 0 : -1;
        for (MemberName peer : notAhead) {
            votes += sync.lists(peer) ? 1 : 0;
        }
        if (votes >= sync.quorum()) {
            return null;
        }
        String why =
                "it has %d of the %d votes of %s that the quorum requires (etcd key 'sync')"
                        .formatted(
                                Math.max(0, votes),
                                sync.quorum() + (sync.lists(self) ? 0 : 1),
                                String.join(", ", sync.standbys()));
        String replaying =
                unknown.stream()
                        .filter(sync::lists)
                        .map(MemberName::value)
                        .collect(Collectors.joining(", "));
        return replaying.isEmpty()
                ? why
                : why
                        + "; these members cannot vote until they have replayed their local WAL: "
                        + replaying;
    }
}
