package io.tamada.core.decision;

import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.rejoin.ProgressWatch;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Decides when a fast shutdown has taken too long.
///
/// While a primary shuts down, no client can write and no member can take over, because the lease
/// is renewed until the server is known to be down. A standby blocks no writes and loses nothing in
/// an immediate shutdown, so it gets the same timeout as any other operation.
///
/// A fast shutdown has two phases. In the first phase, the sessions end. That takes only moments,
/// unless a backend is frozen or hangs in the kernel. The WAL senders must also react, which they
/// do not do while their standby or subscriber reads nothing. The shutdown checkpoint does not
/// begin until this phase is over. An earlier checkpoint must also finish, which can take long on a
/// busy disk, so the timeout counts from the last work of the checkpointer.
///
/// In the second phase, the checkpoint is written and the standbys receive the remaining WAL. That
/// takes as long as the disk and the network need. An interruption would lengthen the next start
/// and could lose WAL that was not sent. This phase is therefore limited only by
/// `primary_stop_timeout`, which, as in Patroni, applies only in synchronous mode.
final class SlowStop {

    /// The timeout of the first phase. It is long enough for any responsive session to end, and
    /// short enough to keep a failover under 30 seconds.
    static final Duration SESSIONS_END = Duration.ofSeconds(15);

    private SlowStop() {}

    /// Returns why the server must now be stopped in immediate mode, or null if the shutdown may
    /// continue.
    static @Nullable String why(Observation seen) {
        if (!(seen.postgres().task() instanceof ServerTask.Running(var kind, var since, _))
                || kind != ServerTask.TaskKind.STOP
                || seen.postgres().isDown()) {
            return null;
        }
        if (!seen.postgres().mayBePrimary()) {
            Duration timeout = seen.config().rejoin().progressTimeout();
            return Plans.passed(seen, since, timeout)
                    ? "the standby has not stopped within %d s".formatted(timeout.toSeconds())
                    : null;
        }
        ControlData control = seen.postgres().control();
        if (control != null
                && control.state() == ControlState.IN_PRODUCTION
                && Plans.passed(seen, since, SESSIONS_END)
                && !isCheckpointerWorking(seen)) {
            return "the shutdown checkpoint has not started within %d s"
                    .formatted(SESSIONS_END.toSeconds());
        }
        Duration limit = seen.config().primaryStopTimeout();
        return seen.config().synchronous().isOn()
                        && limit.isPositive()
                        && Plans.passed(seen, since, limit)
                ? "primary_stop_timeout has expired"
                : null;
    }

    private static boolean isCheckpointerWorking(Observation seen) {
        ProgressWatch progress = seen.memory().rejoinState().progress();
        return progress != null
                && progress.isOf(RejoinTracker.CHECKPOINTER)
                && !progress.isStalled(seen.now(), SESSIONS_END);
    }
}
