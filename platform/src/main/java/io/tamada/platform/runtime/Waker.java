package io.tamada.platform.runtime;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Wakes a loop from its sleep. Multiple wake-ups between two cycles are coalesced into one.
public final class Waker {

    private boolean isCalled;
    private Deadline due = Deadline.PASSED;

    public void wake() {
        wakeWithin(Duration.ZERO);
    }

    /// Requests a wake-up within the given delay, for an event that is not urgent. A cycle that
    /// starts earlier for another reason also satisfies the request.
    public synchronized void wakeWithin(Duration timeout) {
        Deadline wanted = Deadline.after(timeout);
        if (!isCalled || wanted.isBefore(due)) {
            isCalled = true;
            due = wanted;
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
        Deadline end = Deadline.after(limit);
        for (long left = nanosLeft(end); left > 0; left = nanosLeft(end)) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        boolean woken = isCalled;
        isCalled = false;
        return woken;
    }

    private long nanosLeft(Deadline end) {
        return (isCalled && due.isBefore(end) ? due : end).remaining().toNanos();
    }
}
