package io.tamada.features.api;

import io.tamada.core.decision.RuleId;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerTask;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Observes whether the HA loop keeps the local server stopped for an in-place restore or upgrade.
public record StoppedServer(FeatureContext context) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    /// Returns the state of the server if the HA loop keeps it stopped and none of its processes is
    /// left; otherwise null.
    public @Nullable LocalPostgres state() {
        Snapshot snapshot = context.snapshot();
        return snapshot != null
                        && snapshot.decision().rule() == RuleId.RESTORE_WAITS
                        && snapshot.postgres().isDown()
                        && !(snapshot.postgres().task() instanceof ServerTask.Running)
                        && context.server().processes().find().isEmpty()
                ? snapshot.postgres()
                : null;
    }

    /// Waits until the HA loop reports a mark that the caller has written, and a stopped server. A
    /// start that began before the mark was written has ended then.
    ///
    /// @throws IOException if that has not happened within a minute.
    public void awaitMark(DataDirectory.Interrupted mark) throws IOException, InterruptedException {
        context.server().inspectDirectory().run();
        Deadline deadline = Deadline.after(STOP_TIMEOUT, context.clock());
        while (!deadline.hasPassed()) {
            LocalPostgres stopped = state();
            if (stopped != null && stopped.directory().equals(mark)) {
                return;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        throw new IOException(
                "The server of %s has not stopped, or its agent cannot reach etcd."
                        .formatted(context.settings().name()));
    }
}
