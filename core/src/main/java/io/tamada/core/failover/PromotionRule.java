package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;
import io.tamada.core.failover.PromotionFacts.Source;
import io.tamada.core.failover.PromotionFacts.WalPoint;
import io.tamada.core.failover.PromotionVerdict.Risk;
import io.tamada.core.failover.PromotionVerdict.RiskKind;
import io.tamada.core.member.MemberName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides whether a promotion can lose an acknowledged commit. Everything that turns a standby
/// into a primary asks this rule.
///
/// In a synchronous mode, nothing automatic promotes a server unless the verdict is safe. A command
/// may accept the risks: it prints them before it acts, records an event, and authorizes one
/// promotion.
public final class PromotionRule {

    /// Unreachable servers may have had promotions that this one has not seen, and have more when
    /// they return. pg_rewind and the archive cannot tell two timelines with the same number apart,
    /// so a promotion that replaces those servers skips at least this many numbers.
    public static final int SKIPPED_TIMELINES = 25;

    private PromotionRule() {}

    public static PromotionVerdict decide(PromotionFacts facts) {
        return switch (facts) {
            case PromotionFacts.Election election ->
                    verdict(
                            SyncRace.whyCommitsMayBeMissing(election),
                            runningPrimary(election.peers()));
            case PromotionFacts.ManualFailover manual -> manualFailover(manual);
            case PromotionFacts.Takeover takeover -> takeover(takeover);
            case PromotionFacts.RecoveredEtcd recovered -> recoveredEtcd(recovered);
            case PromotionFacts.StandbyCluster standby -> standbyCluster(standby);
        };
    }

    private static @Nullable String runningPrimary(List<PeerReport> peers) {
        for (PeerReport peer : peers) {
            if (peer instanceof PeerReport.Answered answered && answered.runsAsPrimary()) {
                return peer.name() + " is reachable and running as a primary";
            }
        }
        return null;
    }

    private static PromotionVerdict manualFailover(PromotionFacts.ManualFailover facts) {
        LeaderKey leader = facts.view().leader();
        // The leader lock keeps the candidate waiting until its holder has stopped.
        return verdict(whyCandidateMayLack(facts), leader == null ? whyPrimaryMayRun(facts) : null);
    }

    private static @Nullable String whyCandidateMayLack(PromotionFacts.ManualFailover facts) {
        MemberName candidate = facts.candidate();
        ClusterView view = facts.view();
        if (SyncRace.active(facts.config(), view) == null) {
            return SyncRace.whyInactive(facts.config()) + knownLag(facts);
        }
        if (view.leader() != null) {
            return "%s still holds the leader lock, and may acknowledge commits that do not reach %s"
                    .formatted(view.leader().name(), candidate);
        }
        FailoverRequest pending = view.failover();
        if (pending != null && pending.isCandidate(candidate) && pending.options().lossless()) {
            return candidate + " has not been able to verify that it has them all";
        }
        if (!(reportOf(candidate.value(), facts) instanceof PeerReport.Answered own)
                || own.timeline() == null) {
            return candidate + " has not reported its WAL position";
        }
        String why =
                SyncRace.whyCommitsMayBeMissing(
                        new PromotionFacts.Election(
                                candidate,
                                new WalPoint(own.timeline(), own.position()),
                                facts.config(),
                                view,
                                facts.reports().stream().filter(it -> !it.equals(own)).toList()));
        return why == null
                ? null
                : "%s is not known to have them all: %s"
                        .formatted(
                                candidate, Objects.requireNonNullElse(whoIsAhead(own, facts), why));
    }

    /// The last leader has published a position, and may have written more since.
    private static String knownLag(PromotionFacts.ManualFailover facts) {
        long bytes =
                reportOf(facts.candidate().value(), facts) instanceof PeerReport.Answered own
                        ? facts.view().status().optime().bytesSince(own.position())
                        : 0;
        return bytes <= 0
                ? ""
                : ", and %s lacks at least %d bytes of the last leader's WAL"
                        .formatted(facts.candidate(), bytes);
    }

    private static @Nullable String whoIsAhead(
            PeerReport.Answered own, PromotionFacts.ManualFailover facts) {
        for (PeerReport report : facts.reports()) {
            if (report instanceof PeerReport.Answered peer
                    && Objects.equals(peer.timeline(), own.timeline())
                    && peer.position().isAfter(own.position())) {
                return "%s has %d more bytes of WAL, which %s first tries to fetch"
                        .formatted(
                                peer.name(),
                                peer.position().bytesSince(own.position()),
                                own.name());
            }
        }
        return null;
    }

    /// A primary outlasts its lease during a pause, and in failsafe mode if the members that it
    /// asks do not include the candidate.
    private static @Nullable String whyPrimaryMayRun(PromotionFacts.ManualFailover facts) {
        String running = runningPrimary(facts.reports());
        if (running != null) {
            return running;
        }
        ClusterView view = facts.view().withFailover(null);
        if (FailsafeRaceRule.whyNotAsked(facts.candidate(), facts.config(), view) != null) {
            return "the last leader may continue in failsafe mode without asking "
                    + facts.candidate();
        }
        SyncState sync = view.sync();
        return facts.config().pause()
                        && !(sync != null
                                && reportOf(sync.leader(), facts) instanceof PeerReport.Answered)
                ? "the cluster is paused, so the last primary is not stopped when its lease expires"
                : null;
    }

    private static @Nullable PeerReport reportOf(
            @Nullable String name, PromotionFacts.ManualFailover facts) {
        return facts.reports().stream()
                .filter(it -> it.name().value().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /// Commits wait for all but `quorum` of the listed standbys. If the candidate and `quorum`
    /// others receive no WAL, too few are left for another commit, and one of them has every
    /// acknowledged commit. The candidate must therefore not be behind any standby that it counts.
    private static PromotionVerdict takeover(PromotionFacts.Takeover facts) {
        SyncState sync = facts.sync();
        TakeoverPledge candidate = facts.candidate();
        long others =
                facts.pledges().stream()
                        .filter(it ->
                                !it.member().equals(candidate.member()) && sync.lists(it.member()))
                        .filter(it ->
                                it.timeline().equals(candidate.timeline())
                                        && !it.position().isAfter(candidate.position()))
                        .count();
        return sync.lists(candidate.member()) && others >= sync.quorum()
                ? PromotionVerdict.SAFE
                : verdict(
                        "too few synchronous standbys have pledged at or behind its position",
                        "the other synchronous standbys can still confirm commits");
    }

    private static PromotionVerdict recoveredEtcd(PromotionFacts.RecoveredEtcd facts) {
        String node = facts.node();
        return verdict(
                switch (facts.role()) {
                    case PRIMARY ->
                            "another node may have been promoted since "
                                    + node
                                    + " last reached etcd";
                    case SYNCHRONOUS_STANDBY ->
                            "the copy of etcd on "
                                    + node
                                    + " may be outdated, and the primary may have continued without its synchronous standbys";
                    case NOT_SYNCHRONOUS ->
                            node + " was not a synchronous standby when it last reached etcd";
                    case IN_ASYNCHRONOUS_CLUSTER ->
                            "replication is asynchronous, and the last commits of the primary may not have reached a standby";
                    case UNKNOWN ->
                            "the copy of etcd on "
                                    + node
                                    + " may be outdated, and the lost nodes may have commits that no remaining node has";
                },
                "the other nodes may be running, although they are unreachable from here; power them off to prevent a split brain");
    }

    private static PromotionVerdict standbyCluster(PromotionFacts.StandbyCluster facts) {
        String source = facts.sourceName();
        return switch (facts.source()) {
            case Source.Stopped(WalPoint end) -> verdict(whyLacking(facts, end), null);
            case Source.Writable(WalPoint written) ->
                    verdict(whyLacking(facts, written), source + " continues to accept writes");
            case Source.Unknown(String state) ->
                    verdict(
                            "%s %s, and may have written WAL after %s"
                                    .formatted(source, state, facts.own().position()),
                            source + " has not confirmed that it accepts no more writes");
        };
    }

    private static @Nullable String whyLacking(PromotionFacts.StandbyCluster facts, WalPoint end) {
        WalPoint own = facts.own();
        if (!own.timeline().equals(end.timeline())) {
            return "%s is on timeline %s, and this cluster is on timeline %s"
                    .formatted(facts.sourceName(), end.timeline(), own.timeline());
        }
        return own.position().isBefore(end.position())
                ? "this cluster lacks the last %d bytes of the WAL of %s"
                        .formatted(end.position().bytesSince(own.position()), facts.sourceName())
                : null;
    }

    private static PromotionVerdict verdict(
            @Nullable String missingCommits, @Nullable String otherPrimary) {
        List<Risk> risks = new ArrayList<>();
        if (missingCommits != null) {
            risks.add(new Risk(RiskKind.MISSING_COMMITS, missingCommits));
        }
        if (otherPrimary != null) {
            risks.add(new Risk(RiskKind.OTHER_PRIMARY, otherPrimary));
        }
        return new PromotionVerdict(risks);
    }
}
