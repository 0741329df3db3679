package io.tamada.core.decision;

import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot.ServerRequestResult;
import io.tamada.core.order.ServerRequestSlot.Ticket;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// The progress of a restart or reinitialize request that this member is running or has just
/// finished.
///
/// @param ticket the request as it was submitted to `ServerRequestSlot`.
/// @param serverRun the start time of the postmaster that is to be stopped; empty if none was
///     responding.
/// @param wasPrimary whether the server was a primary when the request arrived.
/// @param upstream the server that it followed at that time.
/// @param from the WAL position at which the first checkpoint was requested.
/// @param since when the current stage began.
/// @param result the result of the request; null while the request is in progress.
public record ServerRequestProgress(
        Ticket ticket,
        RequestStage stage,
        String serverRun,
        boolean wasPrimary,
        @Nullable Upstream upstream,
        Lsn from,
        Monotonic since,
        @Nullable ServerRequestResult result) {

    public enum RequestStage {
        /// Nothing has been done yet.
        REQUESTED,
        /// A checkpoint is being written while clients continue to work.
        PREPARING,
        /// The server is being stopped.
        STOPPING,
        /// The server is down, and the start or the clone may begin.
        STOPPED,
        /// The data is being cloned.
        COPYING
    }

    /// Returns the progress updated with the observed state of the server, or null if no request is
    /// open.
    ///
    /// @param latest the most recent request; null if none was ever submitted.
    static @Nullable ServerRequestProgress seen(
            @Nullable ServerRequestProgress before,
            @Nullable Ticket latest,
            LocalPostgres postgres,
            Monotonic now) {
        if (latest == null || !latest.isOpen()) {
            return null;
        }
        ServerRequestProgress current =
                before == null || !latest.equals(before.ticket)
                        ? started(latest, postgres, now)
                        : before;
        ServerRequestResult result = current.result(postgres);
        if (result != null) {
            return current.ended(result);
        }
        boolean stopped =
                current.stage != RequestStage.STOPPED
                        && current.stage != RequestStage.COPYING
                        && postgres.isDown()
                        && !(postgres.task() instanceof ServerTask.Running);
        return stopped ? current.at(RequestStage.STOPPED, now) : current;
    }

    private static ServerRequestProgress started(
            Ticket ticket, LocalPostgres postgres, Monotonic now) {
        ServerStatus status = postgres.status();
        ControlData control = postgres.control();
        boolean primary =
                status == null ? control != null && control.wasPrimary() : !status.inRecovery();
        return new ServerRequestProgress(
                ticket,
                RequestStage.REQUESTED,
                status == null ? "" : status.postmasterStart(),
                primary,
                status == null ? null : status.upstream(),
                Lsn.ZERO,
                now,
                null);
    }

    /// Returns the result of the request, or null while the request is in progress.
    private @Nullable ServerRequestResult result(LocalPostgres postgres) {
        ServerStatus status = postgres.status();
        ServerTask.Failed failed =
                postgres.task() instanceof ServerTask.Failed f && !f.at().isBefore(since)
                        ? f
                        : null;
        return switch (request()) {
            case ServerRequest.Restart _ -> {
                if (stage == RequestStage.STOPPED
                        && status != null
                        && !status.postmasterStart().equals(serverRun)) {
                    yield new ServerRequestResult.Done();
                }
                yield failed == null || stage == RequestStage.REQUESTED
                        ? null
                        : switch (failed.kind()) {
                            case START_AS_PRIMARY, START_AS_STANDBY, STOP, REWIND, CLONE ->
                                    new ServerRequestResult.Failed(failed.reason());
                            case INITDB, PROVISION, PROMOTE, PRE_PROMOTE -> null;
                        };
            }
            case ServerRequest.Reinitialize _ -> {
                if (postgres.isPrimary()) {
                    yield new ServerRequestResult.Failed("I am the leader, can not reinitialize");
                }
                if (!postgres.directory().holdsData()
                        && !(postgres.task() instanceof ServerTask.Running)) {
                    // There is no data to replace, so the bootstrap rules make the copy.
                    yield failed == null
                            ? new ServerRequestResult.Done()
                            : new ServerRequestResult.Failed(failed.reason());
                }
                yield stage == RequestStage.COPYING
                                && postgres.task()
                                        instanceof
                                        ServerTask.Succeeded(ServerTask.TaskKind kind, Monotonic at)
                                && kind == ServerTask.TaskKind.CLONE
                                && !at.isBefore(since)
                        ? new ServerRequestResult.Done()
                        : null;
            }
        };
    }

    public ServerRequest request() {
        return ticket.request();
    }

    ServerRequestProgress at(RequestStage next, Lsn position, Monotonic now) {
        return new ServerRequestProgress(
                ticket, next, serverRun, wasPrimary, upstream, position, now, null);
    }

    ServerRequestProgress at(RequestStage next, Monotonic now) {
        return at(next, from, now);
    }

    ServerRequestProgress ended(ServerRequestResult how) {
        return new ServerRequestProgress(
                ticket, stage, serverRun, wasPrimary, upstream, from, since, how);
    }
}
