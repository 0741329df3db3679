package io.tamada.core.fencing;

import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.time.Monotonic;

/// Decides when the guard and the watchdog may be disarmed.
///
/// It is not enough that the server does not look like a primary, because its backends may still be
/// committing, and would then run without fencing. Either no process of the server may be left, or
/// the server must have reported that it is in recovery after every operation that could have ended
/// recovery.
public final class Disarming {

    private Disarming() {}

    public static boolean isSafe(LocalPostgres postgres) {
        return switch (postgres.process()) {
            case ServerProcess.Down _ ->
                    !(postgres.task() instanceof ServerTask.Running(TaskKind kind, _, _)
                            && makesPrimary(kind));
            case ServerProcess.NotAnswering _ -> false;
            case ServerProcess.Answering(ServerStatus status) ->
                    status.inRecovery()
                            && !postgres.promotionAsked()
                            && !mayBePromoted(postgres.task(), status);
        };
    }

    private static boolean mayBePromoted(ServerTask task, ServerStatus status) {
        return switch (task) {
            case ServerTask.None() -> false;
            case ServerTask.Running(TaskKind kind, _, _) -> makesPrimary(kind);
            case ServerTask.Failed(TaskKind kind, _, _, _) -> makesPrimary(kind);
            case ServerTask.Succeeded(TaskKind kind, Monotonic at) ->
                    makesPrimary(kind) && status.askedAt().isBefore(at);
        };
    }

    private static boolean makesPrimary(TaskKind kind) {
        return switch (kind) {
            case PROMOTE, START_AS_PRIMARY -> true;
            case INITDB, PROVISION, START_AS_STANDBY, STOP, CLONE, REWIND, PRE_PROMOTE -> false;
        };
    }
}
