package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.follow.SourceChoice;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.time.Monotonic;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rules for a paused cluster (maintenance mode), in which the operator controls the instance.
///
/// The agent renews the lease of a running primary and maintains its synchronous standbys and
/// slots. Otherwise it only reports state, and it does not start, stop or promote a server unless
/// an operator requests that. As in Patroni, a running standby follows the current leader.
final class MaintenanceRules {

    private MaintenanceRules() {}

    static Decision decide(Observation seen, ClusterView view) {
        Decision ends = PauseEndRules.decide(seen, view);
        return ends == null ? PauseEndRules.until(seen, view, paused(seen, view)) : ends;
    }

    private static Decision paused(Observation seen, ClusterView view) {
        Decision ordered = ServerRequestRules.paused(seen, view);
        if (ordered != null && PostponedStop.takesTheCycle(ordered)) {
            return ordered;
        }
        return switch (seen.lease()) {
            case LeaderLease.Held(Monotonic _) -> leader(seen, view, ordered);
            case LeaderLease.PreviousRun() when seen.postgres().mayBePrimary() ->
                    LeaseHolderRules.previousRun(seen, view);
            case LeaderLease.Vacant() -> vacant(seen, view);
            case LeaderLease.PreviousRun _,
                    LeaderLease.HeldByOther _,
                    LeaderLease.Unconfirmed _,
                    LeaderLease.Unknown _ -> {
                Decision back = comesBack(seen, view);
                Decision follows = back == null ? follows(seen, view) : back;
                yield follows == null ? member(seen) : follows;
            }
        };
    }

    /// Starts the server as a standby after this agent has cloned or stopped it, and returns null
    /// in any other case. During a pause, the agent clones or stops a server only for a switchover
    /// or another request, and such a request is complete only when the standby runs.
    private static @Nullable Decision comesBack(Observation seen, ClusterView view) {
        Member leader = view.leaderMember();
        if (leader == null
                || !seen.postgres().isDown()
                || !(seen.postgres().directory() instanceof DataDirectory.Ready)
                || !(seen.postgres().task()
                        instanceof ServerTask.Succeeded(ServerTask.TaskKind kind, _))
                || (kind != ServerTask.TaskKind.CLONE && kind != ServerTask.TaskKind.STOP)) {
            return null;
        }
        Member source =
                SourceChoice.ofReplication(
                        seen.self().name(), seen.self().tags().replicateFrom(), view, leader);
        return new Decision(
                RuleId.PAUSED_STANDBY_STARTS,
                source.name().value(),
                Plans.alive(
                        seen,
                        Plans.instance(
                                new PostgresCommand.StartAsStandby(
                                        seen.self().tags().noStream()
                                                ? null
                                                : Upstream.ofConnUrl(source.connUrl())))),
                Plans.loopWait(seen));
    }

    /// Points a running standby at the current leader, or returns null if nothing is to be changed.
    /// After a switchover during a pause, the standbys would otherwise keep following the former
    /// leader. A diverged standby is left alone, because a rewind would stop it.
    private static @Nullable Decision follows(Observation seen, ClusterView view) {
        ServerStatus status = seen.postgres().status();
        LeaderKey key = view.leader();
        if (!(seen.lease() instanceof LeaderLease.HeldByOther)
                || key == null
                || status == null
                || !status.inRecovery()
                || seen.postgres().task() instanceof ServerTask.Running
                || !(seen.postgres().directory() instanceof DataDirectory.Ready data)
                || !(view.initialization() instanceof Initialization.Done(SystemIdentifier cluster))
                || !cluster.equals(data.control().system())) {
            return null;
        }
        LeaderSource leader = LeaderSource.of(seen, new Situation.Following(view, key, data));
        LeaderSource.FollowTarget target = leader.target(seen);
        if (leader.upstream() == null
                || leader.timeline() == null
                || target.isFollowed(seen, status)
                || seen.knowledge().suspicion().isLeaderStale(view)) {
            return null;
        }
        RewindCheck check = RewindCheck.ofStandby(status, leader.timeline(), leader.history());
        if (check != RewindCheck.ON_LINE) {
            return check == RewindCheck.DIVERGED ? null : StandbyRules.awaitsHistory(seen, leader);
        }
        return new Decision(
                RuleId.PAUSED_STANDBY_FOLLOWS,
                target.name(),
                Plans.alive(seen, Plans.instance(new PostgresCommand.Follow(target.upstream()))),
                Plans.shorter(Plans.loopWait(seen), StandbyRules.UNSETTLED));
    }

    /// Returns the decision for the leader of a paused cluster.
    ///
    /// @param waitingRestart a restart that waits for transactions to end; null if there is none.
    private static Decision leader(
            Observation seen, ClusterView view, @Nullable Decision waitingRestart) {
        Decision requested = requested(seen, view);
        return requested != null && PostponedStop.takesTheCycle(requested)
                ? requested
                : PostponedStop.during(
                        requested == null ? waitingRestart : requested, usualLeader(seen, view));
    }

    private static Decision usualLeader(Observation seen, ClusterView view) {
        if (!seen.postgres().mayBePrimary() && !seen.config().standbyCluster()) {
            // As in Patroni, the lock is released. A leader without a primary would prevent a
            // failover to another member.
            List<Action> plan = new ArrayList<>();
            plan.add(new Action.ReleaseLease(RuleId.PAUSED_LEADER_WITHOUT_PRIMARY.message()));
            plan.add(new Action.PublishMember(Plans.self(seen)));
            return new Decision(
                    RuleId.PAUSED_LEADER_WITHOUT_PRIMARY, "", plan, Plans.loopWait(seen));
        }
        ServerStatus status = seen.postgres().status();
        return status == null
                        || status.inRecovery()
                        || seen.postgres().task() instanceof ServerTask.Running
                ? new Decision(
                        RuleId.PAUSED_LEADER, note(seen), Plans.alive(seen), Plans.loopWait(seen))
                : maintain(seen, view, status);
    }

    /// Continues to maintain the synchronous standbys, the published WAL position and any missing
    /// slots, as Patroni does during a pause. No slot is dropped.
    private static Decision maintain(Observation seen, ClusterView view, ServerStatus status) {
        boolean isUnfinished =
                view.initialization() instanceof Initialization.InProgress
                        || (seen.postgres().directory() instanceof DataDirectory.Ready own
                                && LeaseHolderRules.isNewInstance(seen, view, own));
        if (isUnfinished && !LeaseHolderRules.isProvisioned(seen)) {
            return new Decision(
                    RuleId.PAUSED_LEADER,
                    "the cluster is not initialized yet, and accepts no clients until"
                            + " the pause ends",
                    resumable(seen, view),
                    Plans.loopWait(seen));
        }
        if (!(view.initialization() instanceof Initialization.Done)
                && seen.postgres().directory() instanceof DataDirectory.Ready data) {
            // The DCS was replaced or wiped, or the pause began during the bootstrap. Client
            // connections stay blocked until the cluster is recorded in the DCS.
            return LeaseHolderRules.complete(
                    seen, view, data, LeaseHolderRules.RoleProvisioning.PROVIDED);
        }
        List<Action> plan = resumable(seen, view);
        SynchronousRules.SyncPlan transition = SynchronousRules.whileLeading(seen, view, status);
        if (transition != null) {
            plan.addAll(1, transition.server());
        }
        plan.addAll(LeaseHolderRules.statusToWrite(seen, view, status));
        plan.addAll(SlotRules.creations(seen, view, status));
        if (transition == null) {
            return new Decision(RuleId.PAUSED_LEADER, note(seen), plan, Plans.loopWait(seen));
        }
        plan.addAll(transition.store());
        return new Decision(transition.rule(), transition.because(), plan, transition.nextTick());
    }

    /// Returns the leader's routine plan. It restores a missing `config` key, without which the
    /// pause could not be ended.
    private static List<Action> resumable(Observation seen, ClusterView view) {
        List<Action> plan = new ArrayList<>(Plans.alive(seen));
        if (view.config() == null) {
            plan.add(new Action.CreateConfig());
        }
        return plan;
    }

    /// Carries out a switchover or failover to a named candidate, which is allowed during a pause.
    /// Returns null if there is nothing to do.
    private static @Nullable Decision requested(Observation seen, ClusterView view) {
        FailoverRequest request = SwitchoverRules.due(seen, view);
        ServerStatus status = seen.postgres().status();
        if (request == null || seen.postgres().task() instanceof ServerTask.Running) {
            return null;
        }
        if (seen.postgres().isDown()) {
            return SwitchoverRules.stopped(seen, view);
        }
        if (status == null) {
            return null;
        }
        if (!status.inRecovery()) {
            return SwitchoverRules.leader(seen, view, status);
        }
        return request.isCandidate(seen.self().name())
                        && seen.postgres().directory() instanceof DataDirectory.Ready ready
                ? LeaseHolderRules.promote(seen, view, ready, status)
                : null;
    }

    private static Decision vacant(Observation seen, ClusterView view) {
        ServerStatus status = seen.postgres().status();
        ControlData control = seen.postgres().control();
        FailoverRequest request = SwitchoverRules.due(seen, view);
        if (status != null
                && status.inRecovery()
                && request != null
                && request.isCandidate(seen.self().name())) {
            String held = LeaderlessRules.whyFailsafeAcknowledged(seen);
            if (held == null) {
                held = LeaderlessRules.whyUnfit(seen, view);
            }
            if (held != null) {
                return member(seen, held);
            }
            Decision takes = SwitchoverRules.race(seen, view, status);
            return takes == null ? member(seen) : takes;
        }
        if (status == null || status.inRecovery() || control == null) {
            return member(seen);
        }
        if (view.initialization() instanceof Initialization.Done(var cluster)
                && !cluster.equals(control.system())) {
            return member(seen, "the running primary belongs to another cluster");
        }
        String whyNot = LeaderlessRules.whyPrimaryMayNotContinue(seen, view, status);
        return whyNot == null
                ? new Decision(
                        RuleId.PAUSED_PRIMARY_RECLAIMS,
                        "",
                        Plans.alive(seen, new Action.AcquireLease()),
                        Plans.loopWait(seen))
                : member(seen, whyNot);
    }

    /// Returns the reason and the end time that the operator gave for this pause.
    private static String note(Observation seen) {
        return seen.config().pauseNote().text();
    }

    private static Decision member(Observation seen) {
        return member(seen, note(seen));
    }

    private static Decision member(Observation seen, String because) {
        List<Action> plan = new ArrayList<>(Plans.alive(seen));
        plan.addAll(SlotRules.queries(seen));
        plan.addAll(LeaseHolderRules.expiryOfPinnedLock(seen));
        return new Decision(RuleId.PAUSED_MEMBER, because, plan, Plans.loopWait(seen));
    }
}
