package io.tamada.postgres.operation;

import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.ScriptRun;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.config.LiveConfiguration.ServerRole;
import io.tamada.postgres.files.SkippedTimelines;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Postmaster;
import io.tamada.postgres.server.ServerMonitor;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Promotes a running standby as `pg_ctl promote` does, with a file and a signal, so that it needs
/// no connection at the critical moment.
public final class Promotion {

    /// What remains to be replayed has been received already; this is for a slow disk.
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final long WAIT_ROUND_MILLIS = 5;

    /// A server that gets the request together with a new `primary_conninfo` can go to sleep for
    /// `wal_retrieve_retry_interval` before it acts. A reload after this time wakes it.
    private static final Duration WAKE_DELAY = Duration.ofMillis(300);

    /// The cluster has no primary while the script runs.
    private static final Duration VETO_LIMIT = Duration.ofMinutes(10);

    private final InstanceParts instance;
    private final PostgresCommand.Promote command;

    /// Waits for earlier commands, which remove what a primary must not have.
    private final Settling settling;

    /// Called when the server is a primary: its first checkpoint lets others rewind from it.
    private final Runnable checkpoint;

    /// Ties a promotion to earlier attempts and to the lease.
    ///
    /// @param covered whether the lease is valid at this moment.
    /// @param request an earlier promotion request. The server may act on it at any time, so a veto
    ///     would gain nothing.
    public record Bounds(BooleanSupplier covered, PromotionRequest request) {}

    private final Bounds bounds;

    public interface Settling {
        void settle() throws InterruptedException;
    }

    public Promotion(
            InstanceParts instance,
            PostgresCommand.Promote command,
            Bounds bounds,
            Settling settling,
            Runnable checkpoint) {
        this.instance = instance;
        this.command = command;
        this.bounds = bounds;
        this.settling = settling;
        this.checkpoint = checkpoint;
    }

    public TaskResult run(RunningTask operation) throws IOException, InterruptedException {
        ServerMonitor monitor = instance.monitor();
        Postmaster postmaster = monitor.postmaster();
        if (postmaster == null) {
            return new TaskResult.Failed("the server is not running");
        }
        ServerStatus before = monitor.status();
        if (before == null) {
            return new TaskResult.Failed("the server is not responding");
        }
        if (!before.inRecovery()) {
            return TaskResult.DONE;
        }
        boolean again = bounds.request().isOf(postmaster);
        String veto = again ? null : veto(operation);
        if (operation.isCancelled()) {
            return TaskResult.CANCELLED;
        }
        if (veto != null) {
            return new TaskResult.Vetoed(veto);
        }
        settling.settle();
        SkippedTimelines.skip(
                instance.settings().dataDirectory(), before.timeline(), command.timeline());
        instance.state().noFollower();
        boolean blocks = command.admission() == ClientAdmission.SHUT;
        // The postmaster handles the reload before it can leave recovery, so no client reaches
        // the primary under the rules of a standby.
        boolean reloads = blocks || instance.configuration().dynamic().byRole().isUsed();
        try {
            bounds.request().prepare(true);
            if (blocks) {
                instance.configuration().blockForPromotion();
            }
            if (reloads) {
                reload(postmaster);
            }
            return request(postmaster, before, again, operation);
        } finally {
            bounds.request().prepare(false);
            if (reloads && !bounds.request().isOf(postmaster)) {
                instance.configuration().abandonPromotion();
                reload(postmaster);
            }
        }
    }

    private void reload(Postmaster postmaster) throws IOException, InterruptedException {
        var _ = instance.configuration().write(ServerRole.STANDBY);
        instance.monitor().expect(instance.configuration().wanted());
        postmaster.signal(PosixKill.SIGHUP);
    }

    /// @param again whether the server has been asked before.
    private TaskResult request(
            Postmaster postmaster, ServerStatus before, boolean again, RunningTask operation)
            throws IOException, InterruptedException {
        if (operation.isCancelled()) {
            return TaskResult.CANCELLED;
        }
        if (!bounds.covered().getAsBoolean()) {
            // The script or a frozen machine has exceeded the lease. A server may still act on an
            // earlier promotion request, which a veto would hide.
            String late = "the lease expired before the promotion was requested";
            return again ? new TaskResult.Failed(late) : new TaskResult.Vetoed(late);
        }
        bounds.request().note(postmaster);
        // It is for this run of the server, so it need not reach the disk.
        Files.writeString(instance.settings().dataDirectory().resolve("promote"), "");
        postmaster.signal(PosixKill.SIGUSR1);
        operation.progress("waiting for the server to leave recovery");
        return awaitPrimary(postmaster, before.replayed(), operation);
    }

    /// @param replayed the replay position at the time of the request.
    private TaskResult awaitPrimary(
            Postmaster postmaster, @Nullable Lsn replayed, RunningTask operation)
            throws IOException, InterruptedException {
        ServerMonitor monitor = instance.monitor();
        monitor.pace().hurry();
        try {
            Deadline deadline = Deadline.after(TIMEOUT);
            Lsn reached = replayed;
            Deadline wakeAt = Deadline.after(WAKE_DELAY);
            boolean isWoken = false;
            while (!deadline.hasPassed()) {
                ServerStatus status = monitor.status();
                if (status != null && !status.inRecovery()) {
                    instance.configuration().follow(null);
                    MembershipMarker.remember(instance);
                    checkpoint.run();
                    return TaskResult.DONE;
                }
                if (status != null && !Objects.equals(status.replayed(), reached)) {
                    // The server first replays all WAL that it has, however long that takes.
                    reached = status.replayed();
                    deadline = Deadline.after(TIMEOUT);
                }
                if (monitor.postmaster() != postmaster) {
                    return new TaskResult.Failed("the server exited during the promotion");
                }
                if (operation.isCancelled()) {
                    return TaskResult.CANCELLED;
                }
                if (!isWoken && wakeAt.hasPassed()) {
                    isWoken = true;
                    postmaster.signal(PosixKill.SIGHUP);
                }
                TimeUnit.MILLISECONDS.sleep(WAIT_ROUND_MILLIS);
            }
        } finally {
            monitor.pace().relax();
        }
        return new TaskResult.Failed(
                "the server has not left recovery, and has replayed no WAL for "
                        + TIMEOUT.toSeconds()
                        + " s");
    }

    /// Runs `pre_promote` while the lease is renewed and the cluster has no primary.
    ///
    /// @return why the server must not be promoted, or null if it may be.
    private @Nullable String veto(RunningTask operation) throws InterruptedException {
        String hook = instance.scripts().get().prePromote();
        if (hook == null || hook.isBlank()) {
            return null;
        }
        operation.progress("running pre_promote");
        try {
            ScriptRun script = ScriptRun.start("pre_promote", CommandLine.split(hook));
            if (!script.endsWithin(VETO_LIMIT, operation::isCancelled)) {
                return "pre_promote timed out";
            }
            return script.exitCode() == 0
                    ? null
                    : "pre_promote failed with exit code " + script.exitCode();
        } catch (IOException failure) {
            return "pre_promote cannot be run: " + failure.getMessage();
        }
    }
}
