package io.tamada.core.switchover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.LeaderRace;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.site.SitePreference;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets an eligible standby leave a free leader lock to an equal one that is in a better site, or
/// has the collation versions of the last leader.
public final class TieBreak {

    /// A member defers for this long after the leader lock has become free. The preferred member
    /// may be ineligible for a reason that only it knows.
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    private TieBreak() {}

    /// Returns the peer to which this member defers at first, or null.
    public static @Nullable MemberName preferredPeer(
            MemberName self,
            ClusterConfig config,
            ClusterView view,
            ServerStatus own,
            List<PeerReport> peers) {
        for (PeerReport report : peers) {
            if (report instanceof PeerReport.Answered peer
                    && isPreferred(peer.name(), self, config, view)
                    && LeaderRace.compare(peer, own) == 0
                    && SwitchoverCheck.isReady(peer)
                    && !peer.replaysOwn()
                    && (view.failover() == null || !view.failover().isLeader(peer.name()))
                    && SyncRace.whyForbidden(peer.name(), config, view) == null
                    && FailsafeRaceRule.whyNotAsked(peer.name(), config, view) == null) {
                return peer.name();
            }
        }
        return null;
    }

    /// Whether the peer wins against this member if both have the same WAL position.
    public static boolean isPreferred(
            MemberName peer, MemberName self, ClusterConfig config, ClusterView view) {
        int sites = SitePreference.compare(peer, self, config, view);
        return sites == 0 ? CollationPreference.isPreferred(peer, self, view) : sites < 0;
    }
}
