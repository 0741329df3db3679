package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.site.SitePreference;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which members may acquire a free leader lock, following the rules of Patroni's leader
/// race.
///
/// Every eligible member tries to acquire the lock, and etcd lets one of them win. The rules
/// therefore only have to exclude members whose promotion would lose data or break a guarantee.
/// Each method returns the reason for the exclusion, or null if the member is eligible. Reasons
/// that scripts search for in the log use Patroni's wording.
public final class LeaderRace {

    private LeaderRace() {}

    /// Returns why a running standby is not eligible.
    ///
    /// @param peers the responses of the other members to the latest status query.
    public static @Nullable String whyStandbyMayNotLead(
            MemberName self,
            MemberTags tags,
            ClusterConfig config,
            ClusterView view,
            ServerStatus own,
            List<PeerReport> peers) {
        return whyStandbyMayNotLead(self, tags, config, view, own, peers, LagLimit.BOUNDED);
    }

    /// Whether `maximum_lag_on_failover` applies. It does not apply to a requested failover.
    public enum LagLimit {
        BOUNDED,
        ANY
    }

    public static @Nullable String whyStandbyMayNotLead(
            MemberName self,
            MemberTags tags,
            ClusterConfig config,
            ClusterView view,
            ServerStatus own,
            List<PeerReport> peers,
            LagLimit lag) {
        String barred = whyMemberMayNotLead(tags, config, view);
        if (barred == null) {
            barred = SyncRace.whyForbidden(self, config, view);
        }
        if (barred != null) {
            return barred;
        }
        String lacks = whyTooFarBehind(config, view, own, lag);
        if (lacks != null) {
            return lacks;
        }

        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Answered answered) {
                boolean counts = SyncRace.counts(self, answered.name(), config, view);
                boolean hasBetterSite =
                        SitePreference.compare(self, answered.name(), config, view) < 0;
                String behind = whyBehind(tags, own, answered, counts, hasBetterSite);
                if (behind != null) {
                    return behind;
                }
            }
        }
        PromotionVerdict verdict =
                PromotionRule.decide(
                        new PromotionFacts.Election(self, WalPoint.of(own), config, view, peers));
        return verdict.isSafe() || SyncRace.active(config, view) == null ? null : verdict.reasons();
    }

    /// Returns why a standby's own data disqualifies it: its lag behind the leader's last published
    /// position, or its timeline.
    ///
    /// The lag limit bounds what an asynchronous failover may lose. While the `sync` key applies,
    /// no acknowledged commit is lost, whatever else the leader wrote. The listed standbys may also
    /// be the only eligible members, so the limit would keep them waiting for a dead leader.
    public static @Nullable String whyTooFarBehind(
            ClusterConfig config, ClusterView view, ServerStatus own, LagLimit lag) {
        long lagBytes = view.status().optime().bytesSince(own.position());
        boolean isBounded = lag == LagLimit.BOUNDED && SyncRace.active(config, view) == null;
        if (isBounded && lagBytes > config.maximumLagOnFailoverBytes()) {
            return "it is %d bytes behind the last known position of the leader; maximum_lag_on_failover is %d"
                    .formatted(lagBytes, config.maximumLagOnFailoverBytes());
        }
        Timeline clusterTimeline = view.history().current();
        return config.checkTimeline() && own.timeline().isBefore(clusterTimeline)
                ? "its timeline %s is behind the cluster's %s (check_timeline)"
                        .formatted(own.timeline(), clusterTimeline)
                : null;
    }

    /// Returns why a running primary may not acquire the free leader lock, after its lease has
    /// expired or the key was deleted.
    public static @Nullable String whyPrimaryMayNotContinue(
            MemberName self,
            ClusterConfig config,
            ClusterView view,
            ServerStatus own,
            List<PeerReport> peers) {
        String forbidden = SyncRace.whyPrimaryForbidden(self, config, view);
        if (forbidden != null) {
            return forbidden;
        }
        if (own.timeline().isBefore(view.history().current())) {
            return "its timeline %s is behind the cluster's %s"
                    .formatted(own.timeline(), view.history().current());
        }
        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Answered answered
                    && answered.runsAsPrimary()
                    && answered.timeline() != null
                    && answered.timeline().isAfter(own.timeline())) {
                return "%s is running as a primary on the newer timeline %s"
                        .formatted(answered.name(), answered.timeline());
            }
        }
        return null;
    }

    /// Returns why a member is not eligible, regardless of its data.
    public static @Nullable String whyMemberMayNotLead(
            MemberTags tags, ClusterConfig config, ClusterView view) {
        if (tags.neverLeads()) {
            return "following a different leader because I am not allowed to promote: it is tagged"
                    + " nofailover, or has a failover_priority of zero or less";
        }
        return null;
    }

    /// Returns why the peer takes precedence over this member.
    ///
    /// @param counts whether the peer's WAL position matters. A peer that runs as a primary always
    ///     takes precedence.
    /// @param hasBetterSite whether this member's site is preferred, which overrides the priority.
    private static @Nullable String whyBehind(
            MemberTags tags,
            ServerStatus own,
            PeerReport.Answered peer,
            boolean counts,
            boolean hasBetterSite) {
        if (peer.runsAsPrimary()) {
            return peer.name() + " is reachable and running as a primary";
        }
        if (!counts || !isAbleToLead(peer)) {
            return null;
        }
        int order = compare(peer, own);
        if (order > 0) {
            return "Wal position of %s is ahead of my wal position: timeline %s, %s; own: timeline %s, %s"
                    .formatted(
                            peer.name(),
                            peer.timeline() == null ? "unknown" : peer.timeline().toString(),
                            peer.position(),
                            own.timeline(),
                            own.position());
        }
        if (order == 0
                && !hasBetterSite
                && peer.tags().failoverPriority() > tags.failoverPriority()) {
            return "%s has equally tolerable WAL position and priority %d, while this node has priority %d"
                    .formatted(
                            peer.name(), peer.tags().failoverPriority(), tags.failoverPriority());
        }
        return null;
    }

    static boolean isAbleToLead(PeerReport.Answered peer) {
        return !peer.tags().neverLeads() && !peer.watchdogFailed();
    }

    /// A newer timeline outranks any position on an older one. The extra WAL on the older timeline
    /// was abandoned by the failover that started the newer one.
    public static int compare(PeerReport.Answered peer, ServerStatus own) {
        return compare(peer, WalPoint.of(own));
    }

    static int compare(PeerReport.Answered peer, WalPoint own) {
        Timeline timeline = peer.timeline();
        if (timeline != null && !timeline.equals(own.timeline())) {
            return timeline.compareTo(own.timeline());
        }
        Lsn position = own.position();
        return peer.position().compareTo(position);
    }
}
