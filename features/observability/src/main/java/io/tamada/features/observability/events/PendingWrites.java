package io.tamada.features.observability.events;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.BooleanSupplier;

/// A bounded queue of writes to etcd that are made in order. A full queue drops its oldest write.
final class PendingWrites {

    /// A write that is much older could land in an etcd that was emptied or restored since.
    static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    private record PendingWrite(BooleanSupplier attempt, Monotonic deadline) {}

    private final Queue<PendingWrite> queue;
    private final TimeSource clock;

    PendingWrites(int capacity, TimeSource clock) {
        this.queue = new ArrayBlockingQueue<>(capacity);
        this.clock = clock;
    }

    /// @param attempt makes the write, and returns false if it has to be retried.
    void add(BooleanSupplier attempt) {
        PendingWrite write = new PendingWrite(attempt, clock.now().plus(RETRY_TIMEOUT));
        while (!queue.offer(write)) {
            var _ = queue.poll();
        }
    }

    /// Attempts the writes up to the first failure, and returns whether none is left.
    synchronized boolean flush() {
        for (PendingWrite write = queue.peek(); write != null; write = queue.peek()) {
            if (!write.attempt().getAsBoolean() && clock.now().isBefore(write.deadline())) {
                return false;
            }
            queue.remove(write);
        }
        return true;
    }
}
