package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.ProgressWatch;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.rejoin.StandbyLag;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import org.jspecify.annotations.Nullable;

/// Updates the remembered rejoin state from each observation.
public final class RejoinTracker {

    /// The activities, other than this agent's own operations, whose progress is tracked: receiving
    /// WAL, and a server start that this process did not initiate.
    static final String RECEIPT = "receipt";

    static final String START = "start";

    /// A server stop that this process did not initiate, such as one begun by a previous run of the
    /// agent. Nothing shows how far it has progressed.
    static final String STOP = "stop";

    /// The work of the checkpointer while this process stops a primary.
    static final String CHECKPOINTER = "checkpointer";

    private RejoinTracker() {}

    /// Returns the rejoin state updated with the current observation.
    ///
    /// @param view the current state of the DCS; null if the DCS is unreachable.
    public static RejoinState seen(
            RejoinState before,
            @Nullable ClusterView view,
            LocalPostgres postgres,
            long rebuildLagBytes,
            Monotonic now) {
        RejoinState rejoinState = before;
        if (postgres.task()
                instanceof ServerTask.Succeeded(ServerTask.TaskKind kind, Monotonic at)) {
            rejoinState =
                    switch (kind) {
                        case CLONE, INITDB -> rejoinState.afterCopy(at);
                        case REWIND -> rejoinState.afterRewind();
                        case START_AS_STANDBY,
                                START_AS_PRIMARY,
                                PROVISION,
                                STOP,
                                PROMOTE,
                                PRE_PROMOTE ->
                                rejoinState;
                    };
        }
        if (postgres.task() instanceof ServerTask.Failed failed
                && failed.kind() == ServerTask.TaskKind.REWIND
                && failed.attempt() + rejoinState.stalls() >= RejoinRules.REWIND_ATTEMPTS) {
            rejoinState = rejoinState.withRewindsExhaustedOn(leaderTimeline(view));
        }
        ServerStatus status = postgres.status();
        if (status != null && (status.streaming() || !status.inRecovery())) {
            rejoinState = rejoinState.arrived();
        }
        Lsn leader = view == null ? null : view.leaderPosition();
        StandbyLag lag =
                status == null
                                || !status.inRecovery()
                                || status.replayWaitsOnPurpose()
                                || leader == null
                        ? null
                        : StandbyLag.after(
                                rejoinState.lag(),
                                leader.bytesSince(status.position()),
                                rebuildLagBytes,
                                now);
        return rejoinState.withProgress(
                ProgressWatch.after(rejoinState.progress(), sample(postgres), now), lag);
    }

    private static @Nullable Timeline leaderTimeline(@Nullable ClusterView view) {
        Member leader = view == null ? null : view.leaderMember();
        return leader == null ? null : leader.timeline();
    }

    private static ProgressWatch.@Nullable ProgressSample sample(LocalPostgres postgres) {
        long progressCounter = postgres.recoveryProgress().progressCounter();
        if (postgres.task() instanceof ServerTask.Running(ServerTask.TaskKind kind, var since, _)) {
            return switch (kind) {
                case START_AS_STANDBY, START_AS_PRIMARY, CLONE, REWIND ->
                        progressCounter < 0
                                ? null
                                : new ProgressWatch.ProgressSample(
                                        kind + " " + since, progressCounter);
                case STOP ->
                        progressCounter < 0 || !postgres.mayBePrimary()
                                ? null
                                : new ProgressWatch.ProgressSample(CHECKPOINTER, progressCounter);
                case INITDB, PROVISION, PROMOTE, PRE_PROMOTE -> null;
            };
        }
        return switch (postgres.process()) {
            case ServerProcess.Answering(ServerStatus status) ->
                    status.inRecovery() && !status.streaming() && !status.replayWaitsOnPurpose()
                            ? new ProgressWatch.ProgressSample(RECEIPT, receivedAndReplayed(status))
                            : null;
            case ServerProcess.NotAnswering(_, boolean stopping, _, _) -> {
                if (stopping) {
                    yield new ProgressWatch.ProgressSample(STOP, 0);
                }
                yield progressCounter < 0
                        ? null
                        : new ProgressWatch.ProgressSample(START, progressCounter);
            }
            case ServerProcess.Down _ -> null;
        };
    }

    /// Returns a counter that grows when either position advances. A standby requests more WAL only
    /// after it has replayed what it has, so replaying a backlog is progress too.
    private static long receivedAndReplayed(ServerStatus status) {
        return status.position().value()
                + (status.replayed() == null ? 0 : status.replayed().value());
    }

    /// Returns the number of the current attempt at the current rejoin stage, counted from 1.
    static int attempt(Observation seen) {
        int stalls = seen.memory().rejoinState().stalls();
        return 1
                + stalls
                + (seen.postgres().task() instanceof ServerTask.Failed failed
                        ? failed.attempt()
                        : 0);
    }

    /// Returns the rejoin stage of a standby that does not stream yet.
    static RejoinStep receiving(Observation seen) {
        boolean fromArchive =
                seen.postgres().recoveryProgress().restores()
                        && seen.postgres()
                                .recoveryProgress()
                                .hasProblem(RecoveryProblem.ProblemKind.WAL_REMOVED);
        return fromArchive ? RejoinStep.RESTORE : RejoinStep.STREAM;
    }

    /// Returns the rejoin stage to which an operation belongs, or null if it is not part of a
    /// rejoin.
    static @Nullable RejoinStep ofTask(ServerTask.TaskKind kind) {
        return switch (kind) {
            case START_AS_STANDBY -> RejoinStep.STREAM;
            case REWIND -> RejoinStep.REWIND;
            case CLONE -> RejoinStep.RECLONE;
            case INITDB, PROVISION, START_AS_PRIMARY, STOP, PROMOTE, PRE_PROMOTE -> null;
        };
    }
}
