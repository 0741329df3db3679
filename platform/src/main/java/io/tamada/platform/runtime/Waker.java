package io.tamada.platform.runtime;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Shortens the loop's sleep. Any number of wake-ups between two turns count as one.
public final class Waker {

    private boolean isCalled;
    private long dueNanos;

    public void wake() {
        wakeWithin(Duration.ZERO);
    }

    /// For news that can wait: a turn that begins sooner for another reason serves it too.
    public synchronized void wakeWithin(Duration patience) {
        long due = System.nanoTime() + patience.toNanos();
        if (!isCalled || due - dueNanos < 0) {
            isCalled = true;
            dueNanos = due;
            notifyAll();
        }
    }

    /// Sleeps until somebody wakes us or the time is over.
    ///
    /// @return whether somebody has.
    public synchronized boolean sleep(Duration limit) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long endNanos = System.nanoTime() + limit.toNanos();
        for (long left = nanosLeft(endNanos); left > 0; left = nanosLeft(endNanos)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        boolean woken = isCalled;
        isCalled = false;
        return woken;
    }

    private long nanosLeft(long endNanos) {
        long now = System.nanoTime();
        return isCalled ? Math.min(endNanos - now, dueNanos - now) : endNanos - now;
    }
}
