package io.tamada.features.observability.monitoring;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Caches the result of a query that may block. The query runs in the background, only while
/// somebody reads its result, and no more often for ten readers than for one.
final class BackgroundPoll<T> {

    private record PolledValue<T>(Monotonic at, @Nullable T value) {}

    private final TimeSource clock;
    private final Executor executor;
    private final Duration interval;
    private final Duration maxAge;
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile @Nullable PolledValue<T> last;

    BackgroundPoll(TimeSource clock, Executor executor, Duration interval, Duration maxAge) {
        this.clock = clock;
        this.executor = executor;
        this.interval = interval;
        this.maxAge = maxAge;
    }

    /// Starts the query if it is due, and returns the last result; null if there is no recent one.
    @Nullable T latest(Supplier<@Nullable T> query) {
        if (!isYoungerThan(last, interval) && running.compareAndSet(false, true)) {
            executor.execute(() -> run(query));
        }
        PolledValue<T> result = last;
        return result != null && isYoungerThan(result, maxAge) ? result.value() : null;
    }

    private boolean isYoungerThan(@Nullable PolledValue<T> result, Duration age) {
        return result != null && clock.now().isBefore(result.at().plus(age));
    }

    private void run(Supplier<@Nullable T> query) {
        T value = null;
        try {
            value = query.get();
        } finally {
            last = new PolledValue<>(clock.now(), value);
            running.set(false);
        }
    }
}
