package io.tamada.core.decision;

import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.rejoin.RebuildCheck;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules for a member while another member holds the leader lock. A local primary is stopped
/// immediately, and a standby follows the leader.
final class StandbyRules {

    /// The polling interval for a standby that does not stream.
    static final Duration UNSETTLED = Duration.ofSeconds(1);

    /// The reason for stopping a recovering backup. Such a server promotes itself without acquiring
    /// or waiting for the leader lock.
    static final String BACKUP_RECOVERS =
            "a restored backup is in recovery and would promote itself, so it is being stopped";

    private StandbyRules() {}

    static Decision decide(Observation seen, Situation.Following following) {
        if (seen.postgres().mayBePrimary()) {
            List<Action> plan = new ArrayList<>();
            plan.add(Plans.instance(new PostgresCommand.Stop(StopMode.IMMEDIATE)));
            plan.addAll(Plans.alive(seen));
            return new Decision(
                    RuleId.DEPOSED_PRIMARY_STOPS,
                    following.leader().name() + " is the leader",
                    plan,
                    Plans.SOON);
        }
        if (seen.holdsInitialization()) {
            return new Decision(
                    RuleId.BOOTSTRAP_FAILED,
                    following.leader().name()
                            + " is already the leader of a cluster with this name",
                    Plans.alive(seen, new Action.AbandonInitialization()),
                    Plans.NO_DELAY);
        }
        Decision takeover = TakeoverRules.standby(seen, following.view());
        if (takeover != null) {
            return takeover;
        }
        Decision ordered = ServerRequestRules.standby(seen, following.view());
        if (ordered != null) {
            return ordered;
        }
        Decision logins = LoginFailureRules.standby(seen);
        if (logins != null) {
            return logins;
        }
        LeaderSource leader = LeaderSource.of(seen, following);
        return switch (seen.postgres().process()) {
            case ServerProcess.NotAnswering _ -> notAnswering(seen);
            case ServerProcess.Answering(ServerStatus status) ->
                    following.data().becomesPrimary()
                            ? restart(seen, StopMode.FAST, BACKUP_RECOVERS)
                            : follow(seen, leader, status);
            case ServerProcess.Down _ -> RejoinRules.decide(seen, leader, following.data());
        };
    }

    private static Decision notAnswering(Observation seen) {
        Decision lost = startLacksWal(seen);
        if (lost != null) {
            return lost;
        }
        return StandbyStall.isStalled(seen)
                ? restart(seen, StopMode.IMMEDIATE, "its start or stop makes no progress")
                : steady(
                                seen,
                                RuleId.STANDBY_NOT_READY,
                                Objects.requireNonNullElse(StandbyStall.removedWal(seen), ""))
                        .rejoining(seen, RejoinTracker.receiving(seen));
    }

    /// Aborts a start that cannot reach a consistent state because WAL is lost, so that
    /// [RejoinRules] can re-clone the member. If that is not allowed, the next start is left
    /// running, because the archive may still provide the WAL.
    ///
    /// @return null if the start continues.
    static @Nullable Decision startLacksWal(Observation seen) {
        String lost = StandbyStall.lostWal(seen);
        return lost == null || seen.memory().rejoinState().unrecoverable() != null
                ? null
                : restart(seen, StopMode.IMMEDIATE, lost)
                        .remembering(new MemoryUpdate.Unrecoverable(lost));
    }

    private static Decision follow(Observation seen, LeaderSource leader, ServerStatus status) {
        if (leader.upstream() == null || leader.timeline() == null) {
            return steady(seen, RuleId.LEADER_NOT_READY, leader.name());
        }
        LeaderSource.FollowTarget target = leader.target(seen);
        boolean right = target.isFollowed(seen, status);
        String unrecoverable =
                right && !status.replayWaitsOnPurpose()
                        ? StandbyStall.unrecoverable(seen, leader.view(), status)
                        : null;
        String waits = status.whyReplayWaits();
        if (waits != null) {
            return restart(seen, StopMode.FAST, waits);
        }
        if (unrecoverable == null && right && status.streaming()) {
            return new Decision(
                            RuleId.FOLLOWING,
                            target.name(),
                            Plans.alive(seen),
                            Plans.loopWait(seen))
                    .asRoutine();
        }
        RewindCheck check = RewindCheck.ofStandby(status, leader.timeline(), leader.history());
        if (status.replayWaitsOnPurpose()
                && check != RewindCheck.DIVERGED
                && right
                && target.upstream() != null) {
            return whileReplayWaits(seen, target, status);
        }
        boolean isStuck =
                right
                        && isRefusedBy(target, seen.postgres().recoveryProgress().problem())
                        && RewindCheck.isBeyond(status, leader.timeline(), leader.history());
        if (check == RewindCheck.DIVERGED || isStuck) {
            if (seen.knowledge().suspicion().isLeaderStale(leader.view())) {
                return steady(
                        seen,
                        RuleId.LEADER_NOT_READY,
                        LocalKnowledge.StaleDcsSuspicion.LEADER_IS_STALE);
            }
            return Plans.stop(
                            seen,
                            RuleId.STANDBY_DIVERGED,
                            "timeline %s at %s; the leader %s is on timeline %s"
                                    .formatted(
                                            status.timeline(),
                                            status.position(),
                                            leader.name(),
                                            leader.timeline()))
                    .rejoining(seen, RejoinStep.REWIND)
                    .remembering(new MemoryUpdate.Diverged(leader.timeline()));
        }
        if (unrecoverable != null) {
            return standbyStall(seen, leader, target, status, unrecoverable);
        }
        if (right && StandbyStall.receivesNothing(seen, leader.view(), status)) {
            return restart(seen, StopMode.FAST, "it receives no WAL from " + target.name());
        }
        if (right && target.upstream() == null) {
            return new Decision(
                    RuleId.FOLLOWING,
                    leader.name() + ", through the WAL archive",
                    Plans.alive(seen),
                    Plans.loopWait(seen));
        }
        // If no commit waits for a standby, nothing relies on the position that it reports.
        boolean isWaitedFor = seen.config().synchronous().isOn() && seen.config().remote() == null;
        if (check == RewindCheck.UNKNOWN
                && target.upstream() != null
                && (isWaitedFor || status.replaysOwn() || !leader.isUnresponsive(seen))) {
            return awaitsHistory(seen, leader);
        }
        // Setting the same upstream again makes the WAL receiver retry at once, instead of after
        // `wal_retrieve_retry_interval`.
        RecoveryProblem problem = seen.postgres().recoveryProgress().problem();
        return new Decision(
                        right ? RuleId.FOLLOWING : target.pointing(leader),
                        !right
                                ? target.name()
                                : target.name()
                                        + ", not streaming"
                                        + (problem == null ? " yet" : ": " + problem.reason()),
                        Plans.alive(
                                seen,
                                Plans.instance(new PostgresCommand.Follow(target.upstream()))),
                        Plans.shorter(Plans.loopWait(seen), UNSETTLED))
                .rejoining(seen, target.upstream() == null ? null : RejoinTracker.receiving(seen));
    }

    /// Leaves a standby alone while its replay waits deliberately. The standby connects to its
    /// upstream by itself when replay needs more WAL. A restart would not end an apply delay, and
    /// would cancel a pause or the conflicting query.
    private static Decision whileReplayWaits(
            Observation seen, LeaderSource.FollowTarget target, ServerStatus status) {
        return new Decision(
                RuleId.FOLLOWING,
                target.name() + ", not streaming while " + status.replayWait().description(),
                Plans.alive(seen),
                Plans.loopWait(seen));
    }

    /// Returns whether the known problem concerns the current upstream. It may have been recorded
    /// for a former upstream.
    private static boolean isRefusedBy(
            LeaderSource.FollowTarget target, @Nullable RecoveryProblem problem) {
        return problem != null
                && target.upstream() != null
                && problem.reason().startsWith(target.upstream().toString());
    }

    /// Waits until the leader's timeline history is known to continue from the local WAL, before
    /// the standby is pointed at the leader.
    ///
    /// A standby that has more WAL of an earlier timeline than the leader can still connect. The
    /// position that it reports would then be mistaken for a confirmation of the leader's commits.
    static Decision awaitsHistory(Observation seen, LeaderSource leader) {
        return new Decision(
                RuleId.REJOIN_AWAITS_LEADER,
                leader.name(),
                leader.asked(seen),
                Plans.shorter(Plans.loopWait(seen), UNSETTLED));
    }

    private static Decision restart(Observation seen, StopMode mode, String because) {
        return new Decision(
                        RuleId.STANDBY_GETS_NOTHING,
                        because,
                        Plans.alive(seen, Plans.instance(new PostgresCommand.Stop(mode))),
                        Plans.SOON)
                .rejoining(seen, RejoinTracker.receiving(seen))
                .remembering(new MemoryUpdate.Cancelled());
    }

    /// Handles a standby that cannot catch up. It still serves read-only queries, although its data
    /// is old, so it keeps running until its data may be replaced.
    private static Decision standbyStall(
            Observation seen,
            LeaderSource leader,
            LeaderSource.FollowTarget target,
            ServerStatus status,
            String unrecoverable) {
        Timeline timeline = leader.timeline();
        // A standby that does not stream is removed from the `sync` key by the leader once the
        // standby holds the rebuild lock.
        boolean counted = status.streaming() && ClonePlan.whyCounts(seen, leader.view()) != null;
        String whyNot =
                timeline == null || counted
                        ? "it is a synchronous standby"
                        : RebuildCheck.whyNot(
                                seen.config(),
                                seen.memory().rejoinState(),
                                seen.postgres().recoveryProgress(),
                                RewindCheck.ofStandby(status, timeline, leader.history()),
                                status.position(),
                                leader.view().leaderPosition());
        if (whyNot != null) {
            return new Decision(
                            RuleId.STANDBY_HELD_UP,
                            unrecoverable + "; " + whyNot,
                            Plans.alive(
                                    seen,
                                    Plans.instance(new PostgresCommand.Follow(target.upstream()))),
                            Plans.loopWait(seen))
                    .rejoining(seen, RejoinStep.STOPPED);
        }
        Decision wait = ClonePlan.waiting(seen, leader.view());
        return wait != null
                ? wait
                : ClonePlan.withRebuildLock(
                                seen,
                                RuleId.STANDBY_STUCK,
                                unrecoverable,
                                new PostgresCommand.Stop(StopMode.FAST))
                        .rejoining(seen, RejoinStep.RECLONE)
                        .remembering(new MemoryUpdate.Unrecoverable(unrecoverable));
    }

    static Decision steady(Observation seen, RuleId rule, String because) {
        return new Decision(
                rule, because, Plans.alive(seen), Plans.shorter(Plans.loopWait(seen), UNSETTLED));
    }
}
