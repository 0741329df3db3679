package io.tamada.core.postgres;

import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The local instance at one observation: its files, its process, its answer, what is being done,
/// what its storage said, how it gets on, and what its leader has said of the slots there.
///
/// @param promotionAsked whether this run of the server has been asked to leave recovery: it may
///     follow that at any time, whatever was tried with it since.
/// @param refusingSince since when nobody new gets into the server, though it answers those who are
///     in; null while it takes new sessions.
/// @param loginFailure null unless the server accepts connections and then fails every login.
public record LocalPostgres(
        DataDirectory directory,
        ServerProcess process,
        ServerTask task,
        Storage storage,
        RecoveryProgress recoveryProgress,
        LeaderSlots leaderSlots,
        boolean promotionAsked,
        @Nullable Monotonic refusingSince,
        @Nullable LoginFailure loginFailure) {

    /// Of an instance of which only the last operation tells whether a promotion was asked for.
    public LocalPostgres(
            DataDirectory directory,
            ServerProcess process,
            ServerTask task,
            Storage storage,
            RecoveryProgress recoveryProgress,
            LeaderSlots leaderSlots) {
        this(
                directory,
                process,
                task,
                storage,
                recoveryProgress,
                leaderSlots,
                task instanceof ServerTask.Failed(ServerTask.TaskKind kind, _, _, _)
                        && kind == ServerTask.TaskKind.PROMOTE,
                null,
                null);
    }

    public LocalPostgres(
            DataDirectory directory,
            ServerProcess process,
            ServerTask task,
            Storage storage,
            RecoveryProgress recoveryProgress) {
        this(directory, process, task, storage, recoveryProgress, LeaderSlots.NONE);
    }

    public LocalPostgres(
            DataDirectory directory, ServerProcess process, ServerTask task, Storage storage) {
        this(directory, process, task, storage, RecoveryProgress.UNKNOWN);
    }

    /// Of an instance whose storage was not asked.
    public LocalPostgres(DataDirectory directory, ServerProcess process, ServerTask task) {
        this(directory, process, task, Storage.UNPROBED);
    }

    public @Nullable ServerStatus status() {
        return process instanceof ServerProcess.Answering(ServerStatus status) ? status : null;
    }

    public boolean isPrimary() {
        ServerStatus status = status();
        return status != null && !status.inRecovery();
    }

    public boolean isStandby() {
        ServerStatus status = status();
        return status != null && status.inRecovery();
    }

    /// Whether a server lives that does not let the agent in.
    public boolean isRefusing() {
        return process instanceof ServerProcess.NotAnswering silent && silent.refuses();
    }

    public boolean isDown() {
        return process instanceof ServerProcess.Down;
    }

    /// Whether the server was killed, and nothing is being done about it yet.
    public boolean hasDied() {
        return process instanceof ServerProcess.Down(_, boolean killed, _)
                && killed
                && !(task instanceof ServerTask.Running);
    }

    public @Nullable ControlData control() {
        return directory instanceof DataDirectory.Ready(ControlData control, _, _, _, _)
                ? control
                : null;
    }

    /// Whether what looks like a silent postmaster is one of those that let nobody write: initdb
    /// and pg_rewind run the server in single-user mode, which leaves a `postmaster.pid`, and a
    /// start as a standby writes `standby.signal` before anything else.
    private boolean isExpectedUnresponsive() {
        return task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                && switch (kind) {
                    case INITDB, CLONE, REWIND, START_AS_STANDBY -> true;
                    case PROVISION, START_AS_PRIMARY, STOP, PROMOTE, PRE_PROMOTE -> false;
                };
    }

    /// Whether the server might accept writes now or in a moment: it has not been seen in
    /// recovery, and a process is there.
    public boolean mayBePrimary() {
        if (task instanceof ServerTask.Running(ServerTask.TaskKind kind, _, _)
                && (kind == ServerTask.TaskKind.PROMOTE
                        || kind == ServerTask.TaskKind.START_AS_PRIMARY)) {
            return true;
        }
        return switch (process) {
            case ServerProcess.Down _ -> false;
            case ServerProcess.Answering(ServerStatus status) ->
                    !status.inRecovery() || promotionAsked;
            case ServerProcess.NotAnswering _ ->
                    promotionAsked
                            || (!isExpectedUnresponsive()
                                    && !(directory
                                                    instanceof
                                                    DataDirectory.Ready(
                                                            _,
                                                            boolean standbySignal,
                                                            _,
                                                            _,
                                                            _)
                                            && standbySignal));
        };
    }
}
