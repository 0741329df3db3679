package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.wal.Timeline;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// A member that has WAL which a candidate for promotion lacks, and from which it can stream.
///
/// @param competes whether the member is expected to win the leader race itself.
public record WalSource(MemberName name, Upstream upstream, WalPoint end, boolean competes) {

    private static final Comparator<WalSource> MOST_WAL_FIRST =
            Comparator.comparing((WalSource it) -> it.end().timeline())
                    .thenComparing(it -> it.end().position())
                    .reversed()
                    .thenComparing(WalSource::name);

    /// Returns the sources among the peers, beginning with the one that has the most WAL.
    public static List<WalSource> among(
            List<PeerReport> peers,
            MemberName self,
            ServerStatus own,
            ClusterConfig config,
            ClusterView view) {
        List<WalSource> sources = new ArrayList<>();
        for (PeerReport report : peers) {
            Member member = view.member(report.name());
            Upstream upstream = member == null ? null : Upstream.ofConnUrl(member.connUrl());
            if (report instanceof PeerReport.Answered peer
                    && upstream != null
                    && peer.timeline() != null
                    && !peer.runsAsPrimary()
                    && LeaderRace.compare(peer, own) > 0
                    && continues(own, peer.timeline(), view)) {
                boolean competes =
                        LeaderRace.isAbleToLead(peer)
                                && SyncRace.counts(self, peer.name(), config, view);
                sources.add(
                        new WalSource(
                                peer.name(),
                                upstream,
                                new WalPoint(peer.timeline(), peer.position()),
                                competes));
            }
        }
        sources.sort(MOST_WAL_FIRST);
        return List.copyOf(sources);
    }

    /// Returns whether the WAL of this timeline continues both the candidate's WAL and the
    /// cluster's history. WAL of an earlier timeline may have been abandoned by a promotion.
    private static boolean continues(ServerStatus own, Timeline theirs, ClusterView view) {
        return !theirs.isBefore(view.history().current())
                && !view.restore().excludes(theirs)
                && RewindCheck.ofStandby(own, theirs, view.history()) == RewindCheck.ON_LINE;
    }

    public boolean isAheadOf(ServerStatus own) {
        return own.timeline().equals(end.timeline())
                ? own.position().isBefore(end.position())
                : own.timeline().isBefore(end.timeline());
    }

    /// Returns the status that the candidate has after it has fetched this member's WAL.
    public ServerStatus fetchedBy(ServerStatus own) {
        return own.withTimeline(end.timeline()).withReceived(end.position());
    }

    @Override
    public String toString() {
        return "%s has WAL up to %s on timeline %s".formatted(name, end.position(), end.timeline());
    }
}
