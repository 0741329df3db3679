package io.tamada.postgres.files;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Looks at files for a thread that must not wait for a disk. While one look hangs, all are
/// answered with what was known before. For one caller.
public final class TimedFileAccess {

    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final ExecutorService clerk =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("instance-files").daemon(true).factory());
    private @Nullable Future<?> hanging;

    /// @param known the answer when the disk does not give one in time.
    public <T extends @Nullable Object> T access(Callable<T> look, T known) throws IOException {
        Future<?> earlier = hanging;
        if (earlier != null && !earlier.isDone()) {
            return known;
        }
        Future<T> asked = clerk.submit(look);
        try {
            T answer = asked.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            hanging = null;
            return answer;
        } catch (TimeoutException _) {
            hanging = asked;
            return known;
        } catch (ExecutionException failure) {
            hanging = null;
            if (failure.getCause() instanceof IOException unreadable) {
                throw unreadable;
            }
            if (failure.getCause() instanceof Error fatal) {
                throw fatal;
            }
            throw new IllegalStateException(failure.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return known;
        }
    }

    public void close() {
        clerk.shutdownNow();
    }
}
