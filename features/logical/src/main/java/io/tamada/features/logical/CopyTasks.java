package io.tamada.features.logical;

import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs queries of different sessions at the same time. Closing interrupts those that still run.

public final class CopyTasks<T> implements AutoCloseable {

    private static final int THREADS = 8;

    private final ExecutorService threads =
            Executors.newFixedThreadPool(
                    THREADS, Thread.ofPlatform().daemon().name("logical-copy").factory());

    public Future<T> start(Callable<T> task) {
        return threads.submit(task);
    }

    static boolean endsWithin(Future<?> task, Duration timeout) throws InterruptedException {
        try {
            var _ = task.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (ExecutionException _) {
            return true;
        } catch (TimeoutException _) {
            return false;
        }
    }

    public static <T> T resultOf(Future<T> task)
            throws IOException, SqlFailure, InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException failure) {
            switch (failure.getCause()) {
                case IOException cause -> throw cause;
                case SqlFailure cause -> throw cause;
                case null, default -> throw new IllegalStateException(failure);
            }
        }
    }

    @Override
    public void close() {
        var _ = threads.shutdownNow();
    }
}
