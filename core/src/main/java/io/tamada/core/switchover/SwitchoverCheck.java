package io.tamada.core.switchover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.SyncRace;
import io.tamada.core.member.Member;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Checks whether a member could take over from the leader: it must be reachable, eligible, a
/// standby, and within the lag limit. The leader uses this check, and so does the API before it
/// accepts a request.
public final class SwitchoverCheck {

    private SwitchoverCheck() {}

    /// The leader's WAL position.
    ///
    /// @param timeline null if it is not known.
    public record Leader(@Nullable Timeline timeline, Lsn position) {}

    /// Returns why each member cannot take over, or null if one of them can.
    ///
    /// @param peers the responses of the other members to the latest status query.
    public static @Nullable String whyNobody(
            FailoverRequest request,
            ClusterConfig config,
            ClusterView view,
            Leader leader,
            List<PeerReport> peers) {
        StringJoiner reasons = new StringJoiner("; ");
        for (PeerReport peer : peers) {
            if (request.allows(peer.name(), view)) {
                String whyNot = whyNot(request, config, view, leader, peer);
                if (whyNot == null) {
                    return null;
                }
                reasons.add(peer.name() + " " + whyNot);
            }
        }
        if (reasons.length() > 0) {
            return reasons.toString();
        }
        if (request.candidate() != null) {
            return "there is no member " + request.candidate();
        }
        String site = request.options().site();
        return "there is no other member" + (site == null ? "" : " in the site " + site);
    }

    /// Returns whether a possible candidate has not responded.
    public static boolean isAnyUnreachable(FailoverRequest request, List<PeerReport> peers) {
        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Unreachable
                    && (request.candidate() == null || request.isCandidate(peer.name()))) {
                return true;
            }
        }
        return false;
    }

    /// Returns why this member cannot take over, or null if it can.
    ///
    /// @param leader null while there is no leader. Members are then compared only with each other.
    public static @Nullable String whyNot(
            FailoverRequest request,
            ClusterConfig config,
            ClusterView view,
            @Nullable Leader leader,
            PeerReport peer) {
        String whyNot = whyUnfit(config, leader, peer);
        if (whyNot == null) {
            whyNot = mayNotLead(FailsafeRaceRule.whyNotAsked(peer.name(), config, view));
        }
        return whyNot == null && request.leader() != null
                ? mayNotLead(SyncRace.whyForbidden(peer.name(), config, view))
                : whyNot;
    }

    private static @Nullable String mayNotLead(@Nullable String reason) {
        return reason == null ? null : "is not eligible: " + reason;
    }

    /// The members that the request could make the leader, judged by their records alone.
    public static List<Member> meant(
            FailoverRequest request, ClusterConfig config, ClusterView view) {
        return view.members().stream()
                .filter(member ->
                        request.candidate() == null
                                ? !request.isLeader(member.name())
                                        && request.allows(member.name(), view)
                                        && !member.tags().neverLeads()
                                        && SyncRace.whyForbidden(member.name(), config, view)
                                                == null
                                : request.isCandidate(member.name()))
                .toList();
    }

    private static @Nullable String whyUnfit(
            ClusterConfig config, @Nullable Leader leader, PeerReport report) {
        return switch (report) {
            case PeerReport.Unreachable(var _, String reason) -> "is unavailable (" + reason + ")";
            case PeerReport.WithoutData _ -> "has no data";
            case PeerReport.Answered peer -> {
                String ineligible = whyIneligible(peer);
                if (ineligible != null) {
                    yield mayNotLead(ineligible);
                }
                if (leader == null) {
                    yield null;
                }
                if (config.checkTimeline()
                        && leader.timeline() != null
                        && !leader.timeline().equals(peer.timeline())) {
                    yield "is not on timeline " + leader.timeline() + " (check_timeline)";
                }
                long lagBytes = leader.position().bytesSince(peer.position());
                yield lagBytes > config.maximumLagOnFailoverBytes()
                        ? "is %d bytes behind; maximum_lag_on_failover is %d"
                                .formatted(lagBytes, config.maximumLagOnFailoverBytes())
                        : null;
            }
        };
    }

    /// Returns whether a member is able to acquire a free leader lock.
    public static boolean isReady(PeerReport report) {
        return report instanceof PeerReport.Answered peer && whyIneligible(peer) == null;
    }

    private static @Nullable String whyIneligible(PeerReport.Answered peer) {
        if (peer.runsAsPrimary()) {
            return "it already runs as a primary";
        }
        if (peer.tags().neverLeads()) {
            return "it is tagged nofailover, or has a failover_priority of zero or less";
        }
        return peer.watchdogFailed()
                ? "its required fencing (guard or watchdog) is unavailable"
                : null;
    }
}
