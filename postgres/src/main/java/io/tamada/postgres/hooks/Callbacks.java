package io.tamada.postgres.hooks;

import io.tamada.platform.process.CommandLine;
import io.tamada.platform.process.ScriptRun;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.hooks.CallbackWatch.CallbackCall;
import io.tamada.postgres.hooks.CallbackWatch.CallbackEvent;
import io.tamada.postgres.hooks.CallbackWatch.CallbackRole;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs callbacks in the background. As in Patroni, a new callback kills the previous one, and
/// `on_reload` is independent of the others.
public final class Callbacks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);

    static final Duration LIMIT = Duration.ofHours(1);

    /// How long an exiting agent waits for the last callback.
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    private final Supplier<Scripts> scripts;
    private final String scope;
    private final BooleanSupplier restarting;
    private final CallbackWatch watch = new CallbackWatch();
    private final Slot reloads = new Slot();
    private final Slot others = new Slot();

    /// @param restarting whether a requested restart is in progress.
    public Callbacks(Supplier<Scripts> scripts, String scope, BooleanSupplier restarting) {
        this.scripts = scripts;
        this.scope = scope;
        this.restarting = restarting;
    }

    public synchronized void answers(String serverRun, CallbackRole role) {
        call(watch.answers(serverRun, role));
    }

    public synchronized void steppedDown() {
        call(watch.steppedDown());
    }

    public synchronized void stopped() {
        call(watch.stopped(restarting.getAsBoolean()));
    }

    public synchronized void reloaded() {
        call(watch.reloaded());
    }

    private void call(@Nullable CallbackCall call) {
        String command = call == null ? null : scripts.get().callbacks().get(call.event().label());
        if (call == null || command == null || command.isBlank()) {
            return;
        }
        List<String> words = new ArrayList<>(CommandLine.split(command));
        words.addAll(List.of(call.event().label(), call.role(), scope));
        (call.event() == CallbackEvent.ON_RELOAD ? reloads : others)
                .next(call.event().label(), words);
    }

    /// Waits briefly for the last callback, which a stop has just started.
    @Override
    public void close() {
        others.awaitIdle(SHUTDOWN_TIMEOUT);
    }

    /// Runs one script at a time.
    private static final class Slot {

        private record PendingCallback(String name, List<String> command) {}

        private @Nullable PendingCallback waiting;
        private @Nullable ScriptRun running;
        private boolean working;

        synchronized void next(String name, List<String> command) {
            waiting = new PendingCallback(name, List.copyOf(command));
            if (running != null) {
                running.kill();
            }
            if (!working) {
                working = true;
                Thread.ofPlatform().name("callback").daemon().start(this::work);
            }
        }

        private void work() {
            for (ScriptRun run = take(); run != null; run = take()) {
                try {
                    if (!run.await(LIMIT)) {
                        LOG.warn("Killing a callback that has exceeded its timeout of {}", LIMIT);
                        run.kill();
                    }
                } catch (InterruptedException _) {
                    run.kill();
                }
            }
        }

        private synchronized @Nullable ScriptRun take() {
            running = null;
            while (waiting != null) {
                PendingCallback request = waiting;
                waiting = null;
                try {
                    ScriptRun started = ScriptRun.start(request.name(), request.command());
                    running = started;
                    return started;
                } catch (IOException failure) {
                    LOG.warn(
                            "Cannot run the callback {}: {}", request.name(), failure.getMessage());
                }
            }
            working = false;
            notifyAll();
            return null;
        }

        synchronized void awaitIdle(Duration timeout) {
            Deadline deadline = Deadline.after(timeout);
            try {
                for (long left = timeout.toMillis(); working && left > 0; ) {
                    wait(left);
                    left = deadline.remaining().toMillis();
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
