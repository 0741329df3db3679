package io.tamada.postgres.operation;

import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.process.Tool;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.server.ProgressCounter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// The operation that runs: its progress, and the way to cancel it.
public final class RunningTask {

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);
    private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(2);

    private final ProgressCounter progressCounter;
    private final ServerTask.TaskKind kind;
    private final Monotonic since;
    private volatile String progress = "";
    private volatile boolean cancelled;
    private @Nullable Tool tool;

    RunningTask(ServerTask.TaskKind kind, Monotonic since, ProgressCounter progressCounter) {
        this.progressCounter = progressCounter;
        this.kind = kind;
        this.since = since;
    }

    ServerTask.TaskKind kind() {
        return kind;
    }

    ServerTask.Running view() {
        return new ServerTask.Running(kind, since, progress);
    }

    public void progress(String text) {
        progress = text;
    }

    public boolean isCancelled() {
        return cancelled;
    }

    /// Ends the tool that runs for it; the operation sees that it was cancelled.
    synchronized void cancel() {
        cancelled = true;
        if (tool != null) {
            tool.kill();
        }
    }

    private synchronized void running(Tool started) {
        tool = started;
        if (cancelled) {
            started.kill();
        }
    }

    /// Waits for a tool, shows what it prints, and kills it when the limit has passed.
    public Tool.ToolResult finish(Tool started, Duration limit)
            throws IOException, InterruptedException {
        running(started);
        Deadline deadline = Deadline.after(limit);
        while (!started.await(PROGRESS_INTERVAL)) {
            progress(started.progress());
            progressCounter.ofTool(started.pid(), started.printedBytes());
            if (deadline.hasPassed()) {
                started.kill();
            }
        }
        return started.result();
    }

    /// Waits for a tool whose output is not shown, and returns whether it has exited.
    ///
    /// @throws IOException after killing a tool that has made no progress for `stallTimeout`.
    public boolean await(Tool started, Duration timeout, Duration stallTimeout)
            throws IOException, InterruptedException {
        running(started);
        Deadline deadline = Deadline.after(timeout);
        long progressAt = System.nanoTime();
        long count = progressCounter.count();
        while (!started.await(PROGRESS_INTERVAL)) {
            progressCounter.ofTool(started.pid(), started.printedBytes());
            long now = System.nanoTime();
            if (progressCounter.count() != count) {
                count = progressCounter.count();
                progressAt = now;
                if (deadline.hasPassed()) {
                    return false;
                }
            } else if (now - progressAt > stallTimeout.toNanos()) {
                started.kill();
                throw new IOException(
                        "it has made no progress for %d s".formatted(stallTimeout.toSeconds()));
            }
        }
        return true;
    }

    /// Runs work that has timeouts of its own on another thread, which a cancellation interrupts.
    public <T> T await(Callable<T> work) throws IOException, InterruptedException {
        var result = new FutureTask<>(work);
        Thread thread = Thread.ofPlatform().name("postgres-task-work").daemon().start(result);
        while (!cancelled && !thread.join(PROGRESS_INTERVAL)) {
            progressCounter.rest();
        }
        if (cancelled) {
            thread.interrupt();
            boolean _ = thread.join(INTERRUPT_TIMEOUT);
            throw new InterruptedException();
        }
        try {
            return result.get();
        } catch (ExecutionException failure) {
            throw failure.getCause() instanceof IOException cause
                    ? cause
                    : new IOException(failure.getMessage(), failure);
        }
    }
}
