package io.tamada.postgres.operation;

import io.tamada.core.postgres.ServerTask;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.server.ProgressCounter;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The operation that runs: its progress, and the way to cancel it.
public final class RunningTask {

    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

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
        long end = System.nanoTime() + limit.toNanos();
        while (!started.await(PROGRESS_INTERVAL)) {
            progress(started.progress());
            progressCounter.ofTool(started.pid(), started.printedBytes());
            if (System.nanoTime() - end > 0) {
                started.kill();
            }
        }
        return started.result();
    }
}
