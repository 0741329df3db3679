package io.tamada.core.decision;

import io.tamada.core.order.Order;
import io.tamada.core.order.OrderBoard.Outcome;
import io.tamada.core.order.OrderBoard.Ticket;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.Operation;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// The progress of a restart or reinitialize request that this member is running or has just
/// finished.
///
/// @param ticket the request as it was submitted to `OrderBoard`.
/// @param life the start time of the postmaster that is to be stopped; empty if none was
///     responding.
/// @param wasPrimary whether the server was a primary when the request arrived.
/// @param upstream the server that it followed at that time.
/// @param from the WAL position at which the first checkpoint was requested.
/// @param since when the current stage began.
/// @param outcome the result of the request; null while the request is in progress.
public record OrderProgress(
        Ticket ticket,
        Stage stage,
        String life,
        boolean wasPrimary,
        @Nullable Upstream upstream,
        Lsn from,
        Monotonic since,
        @Nullable Outcome outcome) {

    public enum Stage {
        /// Nothing has been done yet.
        ASKED,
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
    static @Nullable OrderProgress seen(
            @Nullable OrderProgress before,
            @Nullable Ticket latest,
            LocalPostgres postgres,
            Monotonic now) {
        if (latest == null || !latest.isOpen()) {
            return null;
        }
        OrderProgress current =
                before == null || !latest.equals(before.ticket)
                        ? begun(latest, postgres, now)
                        : before;
        Outcome outcome = current.outcome(postgres);
        if (outcome != null) {
            return current.ended(outcome);
        }
        boolean stopped =
                current.stage != Stage.STOPPED
                        && current.stage != Stage.COPYING
                        && postgres.isDown()
                        && !(postgres.operation() instanceof Operation.Running);
        return stopped ? current.at(Stage.STOPPED, now) : current;
    }

    private static OrderProgress begun(Ticket ticket, LocalPostgres postgres, Monotonic now) {
        ServerStatus status = postgres.status();
        ControlData control = postgres.control();
        boolean primary =
                status == null ? control != null && control.wasPrimary() : !status.inRecovery();
        return new OrderProgress(
                ticket,
                Stage.ASKED,
                status == null ? "" : status.postmasterStart(),
                primary,
                status == null ? null : status.upstream(),
                Lsn.ZERO,
                now,
                null);
    }

    /// Returns the result of the request, or null while the request is in progress.
    private @Nullable Outcome outcome(LocalPostgres postgres) {
        ServerStatus status = postgres.status();
        Operation.Failed failed =
                postgres.operation() instanceof Operation.Failed f && !f.at().isBefore(since)
                        ? f
                        : null;
        return switch (order()) {
            case Order.Restart _ -> {
                if (stage == Stage.STOPPED
                        && status != null
                        && !status.postmasterStart().equals(life)) {
                    yield new Outcome.Done();
                }
                yield failed == null || stage == Stage.ASKED
                        ? null
                        : switch (failed.kind()) {
                            case START_AS_PRIMARY, START_AS_STANDBY, STOP, REWIND, CLONE ->
                                    new Outcome.Failed(failed.reason());
                            case INITDB, PROVISION, PROMOTE, PRE_PROMOTE -> null;
                        };
            }
            case Order.Reinitialize _ -> {
                if (postgres.isPrimary()) {
                    yield new Outcome.Failed("I am the leader, can not reinitialize");
                }
                if (!(postgres.directory() instanceof DataDirectory.Ready)
                        && !(postgres.operation() instanceof Operation.Running)) {
                    // There is no data to replace, so the bootstrap rules make the copy.
                    yield failed == null ? new Outcome.Done() : new Outcome.Failed(failed.reason());
                }
                yield stage == Stage.COPYING
                                && postgres.operation()
                                        instanceof
                                        Operation.Succeeded(Operation.Kind kind, Monotonic at)
                                && kind == Operation.Kind.CLONE
                                && !at.isBefore(since)
                        ? new Outcome.Done()
                        : null;
            }
        };
    }

    public Order order() {
        return ticket.order();
    }

    OrderProgress at(Stage next, Lsn position, Monotonic now) {
        return new OrderProgress(ticket, next, life, wasPrimary, upstream, position, now, null);
    }

    OrderProgress at(Stage next, Monotonic now) {
        return at(next, from, now);
    }

    OrderProgress ended(Outcome how) {
        return new OrderProgress(ticket, stage, life, wasPrimary, upstream, from, since, how);
    }
}
