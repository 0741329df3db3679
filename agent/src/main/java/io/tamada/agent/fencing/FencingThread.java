package io.tamada.agent.fencing;

import io.tamada.core.fencing.FencingWatch;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.TimeSource;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The fencing thread, which is the second fencing layer. It stops a primary that the HA loop has
/// not stopped in time, whatever the reason. It depends only on [WriteDeadline], and [FencingWatch]
/// makes its decisions.
///
/// It cannot act while the whole JVM is frozen. The guard process covers that case.
public final class FencingThread {

    private static final Logger LOG = LoggerFactory.getLogger(FencingThread.class);

    /// The interval between checks of the deadline. It is far below the smallest stop budget.
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /// The interval between checks while no deadline is near. A change of the deadline or of the
    /// server wakes the thread earlier.
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

    private final WriteDeadline deadline;
    private final FencedServer instance;
    private final TimeSource time;
    private final BooleanSupplier paused;
    private final Thread thread;
    private volatile boolean closed;

    /// Records a wake-up, because waiting for a lock during a check can consume the unpark permit.
    private volatile boolean woken;

    private FencingWatch known;

    /// @param paused whether the cluster is in maintenance mode, in which nothing is fenced because
    ///     the operator controls the instance.
    /// @param graceAtStart how long an adopted primary may run before its lease is confirmed.
    public FencingThread(
            WriteDeadline deadline,
            FencedServer instance,
            TimeSource time,
            BooleanSupplier paused,
            Duration graceAtStart) {
        this.deadline = deadline;
        this.instance = instance;
        this.time = time;
        this.paused = paused;
        this.known = FencingWatch.atStart(graceAtStart);
        this.thread = Thread.ofPlatform().name("fencing").daemon(true).unstarted(this::watch);
    }

    public void start() {
        thread.start();
    }

    /// Signals that the deadline or the server may have changed. Any thread may call this.
    public void wake() {
        woken = true;
        LockSupport.unpark(thread);
    }

    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }

    /// A failed check is retried, because errors such as an unreadable process table can be
    /// transient.
    private void watch() {
        boolean failed = false;
        while (!closed) {
            woken = false;
            Duration pause = POLL_INTERVAL;
            try {
                check();
                pause = untilNextCheck();
                failed = false;
            } catch (RuntimeException failure) {
                if (!failed) {
                    LOG.error("the fencing thread has failed; retrying", failure);
                }
                failed = true;
            }
            LockSupport.parkNanos((woken ? POLL_INTERVAL : pause).toNanos());
        }
    }

    /// A thread's sleep does not advance while the machine is suspended, but the guard's timer
    /// does. A primary without a guard is therefore always checked at the short interval.
    Duration untilNextCheck() {
        WriteDeadline.Term term = deadline.current();
        if (term == null) {
            return instance.mayBePrimary() ? POLL_INTERVAL : IDLE_INTERVAL;
        }
        if (term.unlimited()) {
            return IDLE_INTERVAL;
        }
        Duration half = time.now().until(term.timing().quitBy(term.mayWriteUntil())).dividedBy(2);
        return instance.isGuarded()
                ? Duration.ofNanos(
                        Math.clamp(
                                half.toNanos(), POLL_INTERVAL.toNanos(), IDLE_INTERVAL.toNanos()))
                : POLL_INTERVAL;
    }

    /// Checks the deadline once, and fences the server immediately if necessary.
    void check() {
        if (paused.getAsBoolean()) {
            known = known.paused();
            return;
        }
        if (!instance.mayBePrimary()) {
            known = known.noPrimary();
            return;
        }
        FencingWatch.FencingCheck look = known.primary(time.now(), deadline.current());
        known = look.next();
        switch (look.action()) {
            case LET_RUN -> {}
            case QUIT -> instance.quit();
            case KILL -> instance.kill();
        }
    }
}
