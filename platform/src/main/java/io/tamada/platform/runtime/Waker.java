package io.tamada.platform.runtime;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Wakes a loop from its sleep. Multiple wake-ups between two cycles are coalesced into one.
public final class Waker {

    private boolean isCalled;
    private long dueNanos;

    public void wake() {
        wakeWithin(Duration.ZERO);
    }

    /// Requests a wake-up within the given delay, for an event that is not urgent. A cycle that
    /// starts earlier for another reason also satisfies the request.
    public synchronized void wakeWithin(Duration timeout) {
        long due = System.nanoTime() + timeout.toNanos();
        if (!isCalled || due - dueNanos < 0) {
            isCalled = true;
            dueNanos = due;
            notifyAll();
        }
    }

    /// Sleeps until a wake-up is due or the limit expires.
    ///
    /// @return whether a wake-up was requested.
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
