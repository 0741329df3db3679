package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.cluster.TakeoverState.TakeoverPhase;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;
import io.tamada.core.failover.FailsafeRaceRule;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.quorum.Overlap;
import io.tamada.core.quorum.SyncTransition;
import io.tamada.core.site.SitePreference;
import io.tamada.core.switchover.TieBreak;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rules of fast failover (docs/internals/adr/0026). The timeouts only avoid needless
/// takeovers. Safety rests on the pledges, and on the conditions of the writes to etcd.
final class TakeoverRules {

    /// A leader that is running has this long for its veto before any standby disconnects.
    private static final Duration VETO_TIMEOUT = Duration.ofMillis(100);

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

    /// A standby defers for this long to one that wins the [TieBreak], and can then still take over
    /// before the proposal expires.
    private static final Duration TIE_BREAK_TIMEOUT = PROPOSAL_TIMEOUT.dividedBy(2);

    /// A new leader allows no takeover for this long, so that overload cannot cause a series of
    /// them.
    private static final Duration HOLD_DOWN = Duration.ofMinutes(1);

    private TakeoverRules() {}

    /// Returns the decision of a synchronous standby that suspects the primary or sees a proposal.
    /// Otherwise it returns null.
    static @Nullable Decision standby(Observation seen, ClusterView view) {
        SyncState sync = view.sync();
        if (sync == null || !sync.lists(seen.self().name())) {
            return null;
        }
        if (view.takeover().isProposed()) {
            return proposed(seen, view, sync);
        }
        HeartbeatState heartbeat = seen.takeover().heartbeat();
        boolean suspects =
                heartbeat != null
                        && heartbeat.isRegular()
                        && seen.now().isAtOrAfter(heartbeat.overdueAt())
                        && seen.takeover().isAnsweredSinceProposal();
        if (!suspects
                || view.takeover().phase() != TakeoverPhase.ARMED
                || whyNoPledge(seen, view) != null
                || !mayLead(seen, view)) {
            return null;
        }
        return new Decision(
                RuleId.TAKEOVER_PROPOSES,
                "",
                List.of(setPhase(TakeoverPhase.PROPOSED, seen.self().name().value())),
                Plans.NO_DELAY);
    }

    private static @Nullable Decision proposed(Observation seen, ClusterView view, SyncState sync) {
        TakeoverFacts facts = seen.takeover();
        Duration age = Objects.requireNonNull(facts.proposalSeenAt()).until(seen.now());
        if (facts.isAnsweredSinceProposal()) {
            return withdraw(seen, "the primary answers heartbeats");
        }
        String obstacle = whyNoPledge(seen, view);
        if (age.compareTo(PROPOSAL_TIMEOUT) >= 0) {
            return withdraw(
                    seen, obstacle == null ? "too few standbys have pledged in time" : obstacle);
        }
        if (obstacle != null) {
            // The other rules could replace the data for which this member has pledged.
            return facts.detachment().active() ? withdraw(seen, obstacle) : null;
        }
        if (age.compareTo(VETO_TIMEOUT) < 0) {
            return new Decision(
                    RuleId.TAKEOVER_AWAITS_VETO, "", Plans.alive(seen), VETO_TIMEOUT.minus(age));
        }
        Lsn position = facts.detachment().position();
        if (position == null) {
            return pledging(seen, List.of(new Action.DetachStandby()));
        }
        var own =
                new TakeoverPledge(
                        seen.self().name(),
                        view.takeover().revision(),
                        Objects.requireNonNull(seen.postgres().status()).timeline(),
                        position);
        List<TakeoverPledge> pledges = view.takeover().pledges();
        if (mayLead(seen, view)
                && PromotionRule.decide(new PromotionFacts.Takeover(sync, own, pledges)).isSafe()
                && !isOtherPreferred(seen, view, own, age)) {
            return new Decision(
                    RuleId.TAKEOVER_DEPOSES, "", List.of(new Action.TakeOver()), Plans.NO_DELAY);
        }
        return pledging(
                seen,
                pledges.contains(own)
                        ? List.of()
                        : List.of(new Action.WriteTakeover(new TakeoverWrite.PublishPledge(own))));
    }

    private static Decision pledging(Observation seen, List<Action> steps) {
        return beginningWith(
                steps, new Decision(RuleId.TAKEOVER_PLEDGES, "", Plans.alive(seen), VETO_TIMEOUT));
    }

    /// Only a running leader arms fast failover again, so a failed attempt is not repeated.
    private static Decision withdraw(Observation seen, String because) {
        return beginningWith(
                List.of(setPhase(TakeoverPhase.VOID, "")),
                new Decision(
                        RuleId.TAKEOVER_WITHDRAWS, because, Plans.alive(seen), Plans.NO_DELAY));
    }

    private static @Nullable String whyNoPledge(Observation seen, ClusterView view) {
        String off = whyOff(seen, view);
        if (off != null) {
            return off;
        }
        ServerStatus status = seen.postgres().status();
        Member primary = view.runningPrimary();
        if (status == null || primary == null || !status.timeline().equals(primary.timeline())) {
            return "this standby is not running on the timeline of the primary";
        }
        return LeaderlessRules.whyFailsafeAcknowledged(seen);
    }

    private static @Nullable String whyOff(Observation seen, ClusterView view) {
        return seen.knowledge().suspicion().since() != null
                        || !(view.initialization() instanceof Initialization.Done)
                ? "etcd was wiped or restored"
                : TakeoverCheck.whyOff(seen.config(), view);
    }

    private static boolean mayLead(Observation seen, ClusterView view) {
        return !seen.self().tags().neverLeads()
                && seen.fencing().whyMayNotLead() == null
                && LeaderlessRules.whyLocallyUnfit(seen, view) == null
                && FailsafeRaceRule.whyNotAsked(seen.self().name(), seen.config(), view) == null;
    }

    private static boolean isOtherPreferred(
            Observation seen, ClusterView view, TakeoverPledge own, Duration age) {
        boolean defers = age.compareTo(TIE_BREAK_TIMEOUT) < 0;
        return view.takeover().pledges().stream()
                .filter(it -> !it.position().isBefore(own.position()))
                .flatMap(it -> Stream.ofNullable(view.member(it.member())))
                .anyMatch(other ->
                        hasPriority(other, seen, view)
                                || (defers
                                        && !other.tags().neverLeads()
                                        && TieBreak.isPreferred(
                                                other.name(), own.member(), seen.config(), view)));
    }

    private static boolean hasPriority(Member other, Observation seen, ClusterView view) {
        return other.tags().failoverPriority() > seen.self().tags().failoverPriority()
                && SitePreference.compare(other.name(), seen.self().name(), seen.config(), view)
                        <= 0;
    }

    /// Adds the steps that apply whichever rule has matched: the end of a pledge, and the leader's
    /// veto or its update of the phase.
    static Decision addTo(Observation seen, Decision decision) {
        ClusterView view = seen.view();
        if (view == null) {
            return decision;
        }
        Decision result =
                seen.lease() instanceof LeaderLease.Held
                        ? asLeader(seen, view, decision)
                        : decision;
        return isPledgeOver(seen, view)
                ? beginningWith(List.of(new Action.ReattachStandby()), result)
                : result;
    }

    /// A deposed primary may still be running. A member therefore stays detached until it is the
    /// primary itself, or has a leader that it can follow.
    private static boolean isPledgeOver(Observation seen, ClusterView view) {
        if (!seen.takeover().detachment().active()
                || view.takeover().isProposed()
                || seen.knowledge().suspicion().isLeaderStale(view)) {
            return false;
        }
        return seen.lease() instanceof LeaderLease.HeldByOther
                || seen.postgres().isPrimary()
                || seen.config().standbyCluster();
    }

    private static Decision asLeader(Observation seen, ClusterView view, Decision decision) {
        TakeoverState state = view.takeover();
        if (state.isProposed()) {
            // The veto neither delays a stop of the server, nor keeps a leader that is stepping
            // down.
            if (!decision.routine() && !decision.plan().equals(Plans.alive(seen))) {
                return decision.plan().contains(new Action.RenewLease())
                        ? decision.planning(setPhase(TakeoverPhase.VOID, ""))
                        : decision;
            }
            return beginningWith(
                    List.of(setPhase(TakeoverPhase.VOID, "")),
                    new Decision(
                            RuleId.TAKEOVER_VETOES,
                            "it was made by " + state.detail(),
                            Plans.alive(seen),
                            Plans.NO_DELAY));
        }
        if (state.phase() == TakeoverPhase.ARMED
                && view.failover() == null
                && stopsServerAndKeepsLease(decision)) {
            // A restart must not depend on a timely veto.
            return decision.planning(setPhase(TakeoverPhase.VOID, ""));
        }
        if (!seen.config().fastFailover() || decision.rule() != RuleId.LEADER_STEADY) {
            return decision;
        }
        String reason = whyDisarmed(seen, view);
        TakeoverPhase phase = reason == null ? TakeoverPhase.ARMED : TakeoverPhase.DISARMED;
        String detail = reason == null ? "" : reason;
        return state.phase() == phase && state.detail().equals(detail)
                ? decision
                : decision.planning(setPhase(phase, detail));
    }

    private static boolean stopsServerAndKeepsLease(Decision decision) {
        return decision.plan().contains(new Action.RenewLease())
                && decision.plan().stream()
                        .anyMatch(step -> step instanceof Action.Instance(PostgresCommand.Stop _));
    }

    private static @Nullable String whyDisarmed(Observation seen, ClusterView view) {
        String off = whyOff(seen, view);
        if (off != null) {
            return off;
        }
        if (seen.fencing().guard().state() != FencingStatus.LayerState.ARMED) {
            return "the leader has no guard";
        }
        ServerStatus status = Objects.requireNonNull(seen.postgres().status());
        if (!status.synchronous().commitsWait()) {
            return "synchronous_commit is lowered for the server, a database or a role";
        }
        SynchronousMemory memory = seen.memory().synchronous();
        if (memory.reach() != SyncTransition.Propagation.EVERYWHERE
                || !Overlap.holds(memory.effective(status), Objects.requireNonNull(view.sync()))) {
            return "the synchronous standbys are being changed";
        }
        Monotonic tookOver = seen.takeover().tookOverAt();
        return tookOver != null && !Plans.passed(seen, tookOver, HOLD_DOWN)
                ? "the last takeover was less than a minute ago"
                : TakeoverCheck.whyNoProposer(view, Objects.requireNonNull(view.sync()));
    }

    private static Action setPhase(TakeoverPhase phase, String detail) {
        return new Action.WriteTakeover(new TakeoverWrite.SetPhase(phase, detail));
    }

    private static Decision beginningWith(List<Action> steps, Decision decision) {
        List<Action> plan = new ArrayList<>(steps);
        plan.addAll(decision.plan());
        return decision.withPlan(plan);
    }
}
