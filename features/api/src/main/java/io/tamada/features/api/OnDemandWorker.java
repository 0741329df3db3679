package io.tamada.features.api;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs passes of background work on a thread that exists only while there is work. A feature that
/// a cluster does not use therefore costs no thread.
public final class OnDemandWorker {

    public interface WorkerPass {

        /// Returns when the next pass is due, or null if the worker must be woken for it.
        @Nullable Duration run() throws InterruptedException;
    }

    private final FeatureThreads threads;
    private final String name;
    private final WorkerPass pass;
    private final Semaphore wakeUps = new Semaphore(0);
    private boolean isRunning;

    public OnDemandWorker(FeatureThreads threads, String name, WorkerPass pass) {
        this.threads = threads;
        this.name = name;
        this.pass = pass;
    }

    /// Makes sure that a pass begins after this call, and returns at once.
    public synchronized void wake() {
        wakeUps.release();
        if (!isRunning) {
            isRunning = true;
            var _ = threads.start(name, this::run);
        }
    }

    private void run() throws InterruptedException {
        try {
            Duration next;
            do {
                var _ = wakeUps.drainPermits();
                next = pass.run();
                if (next != null) {
                    var _ = wakeUps.tryAcquire(next.toMillis(), TimeUnit.MILLISECONDS);
                }
            } while (next != null || continuesIfWoken());
        } catch (RuntimeException failure) {
            synchronized (this) {
                isRunning = false;
            }
            throw failure;
        }
    }

    private synchronized boolean continuesIfWoken() {
        isRunning = wakeUps.availablePermits() > 0;
        return isRunning;
    }
}
