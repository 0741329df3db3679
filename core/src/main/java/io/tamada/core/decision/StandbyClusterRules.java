package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterStatus;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.rewind.RewindCheck;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The rules for the leader of a standby cluster, which follows a remote cluster. The leader's
/// server is a standby. No server is promoted, and a running primary is demoted.
final class StandbyClusterRules {

    private StandbyClusterRules() {}

    /// Returns the decision for a leader whose server responds.
    static Decision answering(
            Observation seen, Situation.Leading leading, RemoteSource remote, ServerStatus status) {
        if (!status.inRecovery()) {
            return Plans.stop(seen, RuleId.STANDBY_CLUSTER_DEMOTES, remote.toString());
        }
        ClusterView view = leading.view();
        if (!(view.initialization() instanceof Initialization.Done)) {
            // The roles were copied with the data from the remote cluster.
            return LeaseHolderRules.complete(
                    seen, view, leading.data(), LeaseHolderRules.RoleProvisioning.PROVIDED);
        }
        Decision first = NewLeaderRules.asStandbyLeader(seen, view, status);
        if (first != null) {
            return first;
        }
        Decision requested = stepsDown(seen, view, status);
        if (requested == null) {
            requested = ServerRequestRules.leader(seen);
        }
        if (requested != null) {
            return requested;
        }
        String waits = status.whyReplayWaits();
        if (waits != null) {
            return Plans.stop(
                    seen, RuleId.STANDBY_LEADER_STARTS, waits + ", so PostgreSQL is stopped first");
        }
        Decision diverged = diverged(seen, status, remote);
        if (diverged != null) {
            return diverged;
        }
        // The upstream is not changed until the remote server has responded, because its timeline
        // history decides whether it can be followed.
        boolean isUnasked =
                Upstream.of(remote) != null && !status.streaming() && !hasAnswered(seen);
        boolean follows = isUnasked || Objects.equals(Upstream.of(remote), status.upstream());
        List<Action> plan =
                follows
                        ? Plans.alive(seen)
                        : Plans.alive(
                                seen,
                                Plans.instance(new PostgresCommand.Follow(Upstream.of(remote))));
        ClusterStatus fresh = SlotRules.status(seen, view, status, status.position());
        if (LeaseHolderRules.isStatusDue(seen) && !fresh.equals(view.status())) {
            plan.add(new Action.WriteStatus(fresh));
        }
        Action failsafe = FailsafePlans.keyToWrite(seen);
        if (failsafe != null) {
            plan.add(failsafe);
        }
        plan.addAll(PauseEndRules.leftover(seen));
        boolean streams = status.streaming() || Upstream.of(remote) == null;
        Duration next = follows && streams ? Plans.loopWait(seen) : StandbyRules.UNSETTLED;
        return new Decision(
                        follows ? RuleId.STANDBY_LEADER : RuleId.STANDBY_LEADER_FOLLOWS,
                        remote + (streams ? "" : ", not streaming yet" + why(seen)),
                        plan,
                        next)
                .asRoutine();
    }

    /// A history file omits the timeline numbers that a promotion has skipped.
    private static TimelineHistory historyOf(
            RecoveryProgress.RemotePrimary there, Timeline timeline) {
        List<TimelineHistory.Entry> complete = HistoryRecord.complete(there.history(), timeline);
        return complete == null ? there.history() : new TimelineHistory(complete);
    }

    private static boolean hasAnswered(Observation seen) {
        RecoveryProgress.RemotePrimary there = seen.postgres().recoveryProgress().remote();
        return there != null && there.answers();
    }

    /// Checks a stopped server for divergence, because a former primary and its standbys may have
    /// WAL that the remote cluster never had. Returns null if the server may start.
    private static @Nullable Decision beforeStart(
            Observation seen, DataDirectory.Ready data, RemoteSource remote) {
        Upstream upstream = Upstream.of(remote);
        boolean wasLeader = data.wasPrimaryHere() && data.knownHere();
        RecoveryProgress.RemotePrimary there = seen.postgres().recoveryProgress().remote();
        if (upstream == null) {
            return null;
        }
        if (there == null) {
            return new Decision(
                    RuleId.STANDBY_LEADER_STARTS,
                    "querying " + remote + " for its timeline first",
                    Plans.alive(seen),
                    Plans.SOON);
        }
        if (!there.answers() && wasLeader) {
            return new Decision(
                    RuleId.STANDBY_LEADER_STARTS,
                    remote
                            + " does not respond; streaming waits until its timeline history is known",
                    Plans.alive(seen, Plans.instance(new PostgresCommand.StartAsStandby(null))),
                    Plans.loopWait(seen));
        }
        if (there.timeline() == null) {
            return null;
        }
        RewindCheck check =
                RewindCheck.ofStopped(data, there.timeline(), historyOf(there, there.timeline()));
        if (check == RewindCheck.FORKED) {
            return forked(seen, remote, there.timeline(), List.of());
        }
        boolean repair =
                check == RewindCheck.DIVERGED || (check == RewindCheck.UNKNOWN && wasLeader);
        if (!repair || !seen.config().postgres().usePgRewind()) {
            return null;
        }
        return rewind(seen, remote, upstream);
    }

    /// Runs pg_rewind against the remote cluster, until it has failed too often. A member that is
    /// not the leader also uses this method when there is no leader.
    static Decision rewind(Observation seen, RemoteSource remote, Upstream upstream) {
        ServerTask.Failed failed =
                seen.postgres().task() instanceof ServerTask.Failed f
                                && f.kind() == ServerTask.TaskKind.REWIND
                        ? f
                        : null;
        if (failed != null && failed.attempt() >= RejoinRules.REWIND_ATTEMPTS) {
            Decision spent = RejoinRules.rewindsExhausted(seen);
            if (spent != null) {
                return spent;
            }
        } else if (failed != null && !Plans.backOffLeft(seen, failed).isZero()) {
            return new Decision(
                    RuleId.STANDBY_LEADER_REWINDS,
                    "the last attempt failed: " + failed.reason(),
                    Plans.alive(seen),
                    Plans.shorter(Plans.backOffLeft(seen, failed), Plans.loopWait(seen)));
        }
        return new Decision(
                RuleId.STANDBY_LEADER_REWINDS,
                "against " + remote,
                Plans.alive(
                        seen,
                        Plans.instance(
                                new PostgresCommand.Rewind(BootstrapRules.REMOTE, upstream))),
                Plans.loopWait(seen));
    }

    /// Handles a standby that does not stream because it has diverged from the remote cluster.
    /// Returns null if no divergence is known, or if the standby needs a rewind and `use_pg_rewind`
    /// is off.
    private static @Nullable Decision diverged(
            Observation seen, ServerStatus status, RemoteSource remote) {
        RecoveryProgress.RemotePrimary there = seen.postgres().recoveryProgress().remote();
        if (status.streaming() || there == null || there.timeline() == null) {
            return null;
        }
        if (isFork(status, there)) {
            // The standby is disconnected, because streaming would mix the two histories.
            return forked(
                    seen,
                    remote,
                    there.timeline(),
                    status.upstream() == null
                            ? List.of()
                            : List.of(Plans.instance(new PostgresCommand.Follow(null))));
        }
        return seen.config().postgres().usePgRewind()
                        && RewindCheck.ofStandby(
                                        status,
                                        there.timeline(),
                                        historyOf(there, there.timeline()))
                                == RewindCheck.DIVERGED
                ? Plans.stop(
                        seen,
                        RuleId.STANDBY_LEADER_REWINDS,
                        "stopping PostgreSQL to rewind it against " + remote)
                : null;
    }

    /// Returns whether this cluster and the remote cluster each had a promotion that took the same
    /// timeline number.
    private static boolean isFork(ServerStatus status, RecoveryProgress.RemotePrimary there) {
        List<TimelineHistory.Entry> ours = status.history().entries();
        List<TimelineHistory.Entry> theirs = there.history().entries();
        return status.timeline().equals(there.timeline())
                && !ours.isEmpty()
                && !theirs.isEmpty()
                && !ours.getLast().switchPoint().equals(theirs.getLast().switchPoint());
    }

    private static Decision forked(
            Observation seen, RemoteSource remote, Timeline timeline, List<Action> steps) {
        return new Decision(
                        RuleId.REWIND_NOT_ALLOWED,
                        ("this cluster and %s each had their own primary on timeline %s,"
                                        + " which pg_rewind cannot undo; stop the agents of this cluster,"
                                        + " remove it from etcd (tamada cluster remove), and start the agents"
                                        + " with empty data directories")
                                .formatted(remote, timeline),
                        Plans.alive(seen, steps.toArray(Action[]::new)),
                        Plans.loopWait(seen))
                .rejoining(seen, RejoinStep.STOPPED);
    }

    private static String why(Observation seen) {
        RecoveryProgress.RecoveryProblem problem = seen.postgres().recoveryProgress().problem();
        return problem == null ? "" : ": " + problem.reason();
    }

    /// Carries out a switchover, or returns null if none is due. No server has to be stopped: the
    /// member that acquires the leader lock follows the remote cluster from then on, and this
    /// member follows the new leader.
    private static @Nullable Decision stepsDown(
            Observation seen, ClusterView view, ServerStatus status) {
        FailoverRequest request = SwitchoverRules.due(seen, view);
        if (request == null) {
            return null;
        }
        String impossible = SwitchoverRules.whyImpossible(seen, view, request, status);
        return impossible == null
                ? new Decision(
                        RuleId.SWITCHOVER_HANDS_OVER,
                        request.toString(),
                        List.of(new Action.ReleaseLease("switchover " + request)),
                        Plans.NO_DELAY)
                : SwitchoverRules.cleared(seen, request, impossible);
    }

    /// Returns the decision for a leader whose server is down.
    static Decision start(Observation seen, DataDirectory.Ready data, RemoteSource remote) {
        if (seen.postgres().task() instanceof ServerTask.Failed failed) {
            Duration left = Plans.backOffLeft(seen, failed);
            if (!left.isZero()) {
                return new Decision(
                        RuleId.STANDBY_LEADER_STARTS,
                        "the last attempt failed: " + failed.reason(),
                        Plans.alive(seen),
                        Plans.shorter(left, Plans.loopWait(seen)));
            }
        }
        Decision first = beforeStart(seen, data, remote);
        if (first != null) {
            return first;
        }
        return new Decision(
                RuleId.STANDBY_LEADER_STARTS,
                remote.toString(),
                Plans.alive(
                        seen,
                        Plans.instance(new PostgresCommand.StartAsStandby(Upstream.of(remote)))),
                Plans.loopWait(seen));
    }
}
