package io.tamada.postgres.server;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// How long the monitor waits between two looks: an interval, less while somebody waits for a
/// change, and no longer once somebody asks.
public final class ProbeInterval {

    private static final Duration HURRIED_INTERVAL = Duration.ofMillis(20);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition poked = lock.newCondition();
    private boolean isPoked;
    private int hurried;

    /// Ends the wait.
    void poke() {
        lock.lock();
        try {
            isPoked = true;
            poked.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Looks often until {@link #relax}.
    public void hurry() {
        lock.lock();
        try {
            hurried++;
        } finally {
            lock.unlock();
        }
        poke();
    }

    public void relax() {
        lock.lock();
        try {
            hurried--;
        } finally {
            lock.unlock();
        }
    }

    /// @param elapsed what has passed of the interval.
    void await(Duration interval, Duration elapsed) throws InterruptedException {
        lock.lock();
        try {
            long nanos = (hurried > 0 ? HURRIED_INTERVAL : interval.minus(elapsed)).toNanos();
            while (!isPoked && nanos > 0) {
                nanos = poked.awaitNanos(nanos);
            }
            isPoked = false;
        } finally {
            lock.unlock();
        }
    }
}
