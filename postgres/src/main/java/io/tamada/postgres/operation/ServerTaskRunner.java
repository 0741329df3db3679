package io.tamada.postgres.operation;

import io.tamada.core.port.PostgresControl.SubmitResult;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.server.ProgressCounter;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one operation at a time, each on a thread of its own. A stop cancels whatever runs and
/// comes next.
public final class ServerTaskRunner {

    private static final Logger LOG = LoggerFactory.getLogger(ServerTaskRunner.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// What an operation does; it runs where it may block.
    public interface TaskBody {
        TaskResult run(RunningTask operation) throws IOException, InterruptedException;
    }

    private record TaskRequest(PostgresCommand command, TaskKind kind, TaskBody body) {}

    private final TimeSource time;
    private final ProgressCounter progressCounter;
    private final Runnable ending;
    private final Runnable ended;

    private @Nullable TaskRequest running;
    private @Nullable RunningTask ongoing;
    private @Nullable TaskRequest stopNext;
    private int failures;
    private volatile boolean wasPostponed;
    private @Nullable TaskKind failedKind;
    private volatile ServerTask last = new ServerTask.None();
    private volatile @Nullable RunningTask visible;

    /// @param ending called before the result is published, so that the observed state is not older
    ///     than the result.
    /// @param ended called after the result is published.
    public ServerTaskRunner(
            TimeSource time, ProgressCounter progressCounter, Runnable ending, Runnable ended) {
        this.progressCounter = progressCounter;
        this.time = time;
        this.ending = ending;
        this.ended = ended;
    }

    public ServerTask observe() {
        RunningTask operation = visible;
        return operation == null ? last : operation.view();
    }

    /// The kind of the running operation, or null.
    public @Nullable TaskKind runningKind() {
        RunningTask operation = visible;
        return operation == null ? null : operation.kind();
    }

    /// Whether a stop runs, or comes next.
    public synchronized boolean isStopping() {
        return stopNext != null || (running != null && running.kind() == TaskKind.STOP);
    }

    public synchronized SubmitResult begin(PostgresCommand command, TaskKind kind, TaskBody body) {
        TaskRequest request = new TaskRequest(command, kind, body);
        TaskRequest current = running;
        if (current == null) {
            launch(request);
            return new SubmitResult.Accepted();
        }
        if (kind == TaskKind.STOP) {
            if (current.kind() != TaskKind.STOP) {
                stopNext = request;
                if (ongoing != null) {
                    ongoing.cancel();
                }
            }
            return new SubmitResult.Accepted();
        }
        if (current.command().equals(command) && stopNext == null) {
            return new SubmitResult.Accepted();
        }
        return new SubmitResult.Refused(current.kind() + " is running");
    }

    private void launch(TaskRequest request) {
        RunningTask operation = new RunningTask(request.kind(), time.now(), progressCounter);
        running = request;
        ongoing = operation;
        visible = operation;
        Thread.ofPlatform()
                .name("postgres-" + request.kind().name().toLowerCase(java.util.Locale.ROOT))
                .daemon()
                .start(() -> run(request, operation));
    }

    private void run(TaskRequest request, RunningTask operation) {
        TaskResult result;
        try {
            result = request.body().run(operation);
            delayRepetition(result, operation);
        } catch (IOException failure) {
            result = new TaskResult.Failed(describe(failure));
        } catch (InterruptedException _) {
            result = TaskResult.CANCELLED;
        } catch (RuntimeException bug) {
            LOG.error("{} has failed unexpectedly", label(request.kind()), bug);
            result = new TaskResult.Failed(bug.toString());
        }
        if (operation.isCancelled()) {
            result = TaskResult.CANCELLED;
        }
        try {
            ending.run();
        } catch (RuntimeException bug) {
            LOG.error("Cannot refresh the state of the server after {}", request.kind(), bug);
        } finally {
            end(request, result);
        }
    }

    /// The HA loop repeats a postponed operation as soon as it has ended, because it does not count
    /// as a failed attempt. Only the first repetition is immediate.
    private void delayRepetition(TaskResult result, RunningTask operation)
            throws InterruptedException {
        boolean isPostponed = result instanceof TaskResult.Postponed;
        Deadline end = wasPostponed && isPostponed ? Deadline.after(RETRY_DELAY) : Deadline.PASSED;
        wasPostponed = isPostponed;
        while (!end.hasPassed() && !operation.isCancelled()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static String describe(IOException failure) {
        // The messages of file system exceptions are bare paths.
        return failure.getClass().getSimpleName() + ": " + failure.getMessage();
    }

    private void end(TaskRequest request, TaskResult result) {
        synchronized (this) {
            last = verdict(request.kind(), result);
            TaskRequest next = stopNext;
            stopNext = null;
            running = null;
            ongoing = null;
            if (next != null) {
                launch(next);
            } else {
                visible = null;
            }
        }
        ended.run();
    }

    private ServerTask failed(TaskKind kind, String reason) {
        failures = kind == failedKind ? failures + 1 : 1;
        failedKind = kind;
        LOG.warn("{} has failed (attempt {}): {}", label(kind), failures, reason);
        return new ServerTask.Failed(kind, time.now(), reason, failures);
    }

    private ServerTask verdict(TaskKind kind, TaskResult result) {
        return switch (result) {
            case TaskResult.Done() -> {
                failures = 0;
                failedKind = null;
                LOG.info("{} has succeeded", label(kind));
                yield new ServerTask.Succeeded(kind, time.now());
            }
            case TaskResult.Failed(String reason) -> failed(kind, reason);
            case TaskResult.Postponed(String reason) -> {
                LOG.warn("{} is postponed: {}", label(kind), reason);
                yield new ServerTask.Failed(kind, time.now(), reason, 1);
            }
            case TaskResult.Vetoed(String reason) -> failed(TaskKind.PRE_PROMOTE, reason);
            case TaskResult.Cancelled() -> {
                LOG.info("{} was cancelled", label(kind));
                yield last;
            }
        };
    }

    /// Returns the name that the journal uses, such as `start as primary`.
    private static String label(TaskKind kind) {
        return kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
