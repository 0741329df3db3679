package io.tamada.postgres.operation;

import io.tamada.core.postgres.StopMode;
import io.tamada.core.switchover.WalRecipients;
import io.tamada.platform.os.PosixKill;
import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.ScriptRun;
import io.tamada.postgres.server.InstanceParts;
import io.tamada.postgres.server.Postmaster;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops the server. A fast stop takes as long as its checkpoint and the next primary need
/// ([ShutdownWatch] terminates whatever else delays it); it can be made immediate while it runs.
public final class ServerStop {

    /// The server has this long to exit after SIGQUIT; then all its processes get SIGKILL.
    static final Duration QUIT_TIMEOUT = Duration.ofSeconds(2);

    /// A stop that has not begun its checkpoint after 15 s is made immediate, whatever it waits
    /// for.
    static final Duration BEFORE_STOP_LIMIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ServerStop.class);

    private static final Duration ROUND = Duration.ofMillis(20);
    private static final long PROGRESS_NANOS = Duration.ofSeconds(1).toNanos();

    private final InstanceParts instance;

    /// Another thread may escalate the mode.
    private final AtomicReference<StopMode> mode;

    private final Supplier<WalRecipients> recipients;

    public ServerStop(
            InstanceParts instance,
            AtomicReference<StopMode> mode,
            Supplier<WalRecipients> recipients) {
        this.recipients = recipients;
        this.instance = instance;
        this.mode = mode;
    }

    public TaskResult run(RunningTask operation) throws InterruptedException {
        if (instance.monitor().postmaster() != null && mode.get() == StopMode.FAST) {
            beforeStop(operation);
        }
        boolean ran = instance.monitor().postmaster() != null;
        TaskResult result = stop(operation);
        if (ran && result instanceof TaskResult.Done) {
            instance.callbacks().stopped();
        }
        return result;
    }

    /// Runs `before_stop` before a clean shutdown. An immediate stop does not wait for the script,
    /// and the server stops regardless of its exit code.
    private void beforeStop(RunningTask operation) throws InterruptedException {
        String command = instance.scripts().get().beforeStop();
        if (command == null || command.isBlank()) {
            return;
        }
        operation.progress("running before_stop");
        try {
            ScriptRun script = ScriptRun.start("before_stop", CommandLine.split(command));
            if (!script.endsWithin(BEFORE_STOP_LIMIT, () -> mode.get() != StopMode.FAST)) {
                LOG.warn("before_stop timed out and was killed");
                return;
            }
            if (script.exitCode() != 0) {
                LOG.warn("before_stop failed with exit code {}", script.exitCode());
            }
        } catch (IOException failure) {
            LOG.warn("Cannot run before_stop: {}", failure.getMessage());
        }
    }

    private TaskResult stop(RunningTask operation) throws InterruptedException {
        Postmaster postmaster = instance.monitor().postmaster();
        if (postmaster == null) {
            postmaster = instance.monitor().findPostmaster();
        }
        if (postmaster == null) {
            operation.progress("killing server processes that have no postmaster");
            return instance.processes().killAll()
                    ? TaskResult.DONE
                    : new TaskResult.Failed(
                            "some server processes survive SIGKILL: check whether a disk is"
                                    + " hung");
        }
        ShutdownWatch watch = new ShutdownWatch(instance, postmaster, recipients);
        instance.monitor().stopping();
        StopMode asked = mode.get();
        postmaster.signal(signal(asked));
        if (asked == StopMode.FAST) {
            watch.start();
        }
        long askedNanos = System.nanoTime();
        long toldNanos = askedNanos;
        operation.progress(asked + " stop");
        while (!postmaster.awaitGone(ROUND)) {
            long now = System.nanoTime();
            if (asked != mode.get()) {
                asked = mode.get();
                askedNanos = now;
                postmaster.signal(signal(asked));
            }
            if (asked == StopMode.IMMEDIATE && now - askedNanos > QUIT_TIMEOUT.toNanos()) {
                operation.progress("killing all server processes");
                if (!instance.processes().killAll()) {
                    return new TaskResult.Failed(
                            "some server processes survive SIGKILL: check whether a disk is"
                                    + " hung");
                }
            }
            if (now - toldNanos >= PROGRESS_NANOS) {
                toldNanos = now;
                operation.progress(
                        asked + " stop, " + instance.processes().find().size() + " processes left");
            }
        }
        return TaskResult.DONE;
    }

    private static int signal(StopMode mode) {
        return switch (mode) {
            case FAST -> PosixKill.SIGINT;
            case IMMEDIATE -> PosixKill.SIGQUIT;
        };
    }
}
