package io.tamada.agent.feature;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.FeatureThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs all code of one feature, and records what throws and what hangs.
///
/// The threads belong to a thread group that handles uncaught exceptions. A new thread inherits the
/// group of the thread that creates it, so even a thread that a library starts for the feature does
/// not reach the default handler, which would halt the agent.
final class FeatureSupervisor implements FeatureThreads {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureSupervisor.class);

    /// A callback that is running, and that is expected to return by its deadline.
    private record Callback(
            String activity, Monotonic deadline, Duration timeout, AtomicBoolean reported) {}

    private final TimeSource clock;
    private final FeatureProblems problems;
    private final ThreadGroup group;
    private final Set<Callback> callbacks = ConcurrentHashMap.newKeySet();
    private final Set<Thread> tasks = ConcurrentHashMap.newKeySet();
    private volatile String name;
    private volatile boolean closed;

    FeatureSupervisor(String name, TimeSource clock) {
        this.name = name;
        this.clock = clock;
        this.problems = new FeatureProblems(clock);
        this.group =
                new ThreadGroup(name) {
                    @Override
                    public void uncaughtException(Thread thread, Throwable failure) {
                        failed("thread " + thread.getName(), failure);
                    }
                };
    }

    String name() {
        return name;
    }

    /// The feature's own name is known only after its provider has been instantiated.
    void rename(String featureName) {
        name = featureName;
    }

    @Override
    public Thread start(String threadName, BackgroundTask task) {
        return startTask(threadName, () -> attempt("thread " + threadName, task));
    }

    @Override
    public Thread repeat(String threadName, Duration interval, BackgroundTask task) {
        return startTask(
                threadName,
                () -> {
                    try {
                        while (!closed) {
                            attempt("thread " + threadName, task);
                            Thread.sleep(interval);
                        }
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                });
    }

    private Thread startTask(String threadName, Runnable body) {
        Thread thread =
                newThread(
                        threadName,
                        () -> {
                            try {
                                body.run();
                            } finally {
                                tasks.remove(Thread.currentThread());
                            }
                        });
        tasks.add(thread);
        thread.start();
        if (closed) {
            thread.interrupt();
        }
        return thread;
    }

    Thread newThread(String threadName, Runnable body) {
        return Thread.ofPlatform().group(group).name(threadName).daemon().unstarted(body);
    }

    /// Runs a callback on the current thread, which must be one of this supervisor's.
    ///
    /// @return whether the callback has returned normally.
    boolean call(String activity, Duration timeout, BackgroundTask task) {
        return call(callback(activity, timeout), task);
    }

    private Callback callback(String activity, Duration timeout) {
        return new Callback(activity, clock.now().plus(timeout), timeout, new AtomicBoolean());
    }

    private boolean call(Callback callback, BackgroundTask task) {
        callbacks.add(callback);
        try {
            task.run();
        } catch (Throwable failure) {
            failed(callback.activity(), failure);
            return false;
        } finally {
            callbacks.remove(callback);
            reportIfOverdue(callback);
        }
        problems.resolve(callback.activity());
        return true;
    }

    /// Runs a callback on a new thread, so that the caller can stop waiting for it.
    <T> PendingCall<T> submit(String activity, Duration timeout, Callable<T> task) {
        Callback callback = callback(activity, timeout);
        CompletableFuture<@Nullable T> result = new CompletableFuture<>();
        Thread thread =
                startTask(
                        name + "-" + activity,
                        () -> {
                            AtomicReference<@Nullable T> value = new AtomicReference<>();
                            try {
                                var _ = call(callback, () -> value.set(task.call()));
                            } finally {
                                result.complete(value.get());
                            }
                        });
        return new PendingCall<>(callback, result, thread);
    }

    /// A callback that runs on a thread of its own.
    final class PendingCall<T> {

        private final Callback callback;
        private final CompletableFuture<@Nullable T> result;
        private final Thread thread;

        private PendingCall(
                Callback callback, CompletableFuture<@Nullable T> result, Thread thread) {
            this.callback = callback;
            this.result = result;
            this.thread = thread;
        }

        boolean isDone() {
            return result.isDone();
        }

        void interrupt() {
            thread.interrupt();
        }

        /// Waits until the callback's deadline at most. Returns null if the callback has thrown or
        /// is still running.
        @Nullable T await() {
            try {
                long nanos = clock.now().until(callback.deadline()).toNanos();
                return result.get(nanos, TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException _) {
                reportHang(callback);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return null;
        }
    }

    private void attempt(String activity, BackgroundTask task) {
        try {
            task.run();
            problems.resolve(activity);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            failed(activity, failure);
        }
    }

    private void failed(String activity, Throwable failure) {
        // The connection to etcd is closed under the remaining threads when the agent exits.
        if (closed) {
            LOG.debug("feature {}: {} failed after it was closed", name, activity, failure);
            return;
        }
        // The exception's message can contain a secret, so only the log gets it.
        String message = problems.add(activity, "failed with " + failure.getClass().getName());
        if (message != null) {
            LOG.error("feature {}: {}; the agent continues", name, message, failure);
        }
    }

    /// Records a problem that is not an exception.
    void problem(String activity, String text) {
        String message = problems.add(activity, text);
        if (message != null) {
            LOG.error("feature {}: {}; the agent continues", name, message);
        }
    }

    void resolve(String activity) {
        problems.resolve(activity);
    }

    /// Records and logs the callbacks that have passed their deadline.
    void detectHangs() {
        callbacks.forEach(this::reportIfOverdue);
    }

    private void reportIfOverdue(Callback callback) {
        if (clock.now().isAtOrAfter(callback.deadline())) {
            reportHang(callback);
        }
    }

    private void reportHang(Callback callback) {
        if (!callback.reported().getAndSet(true)) {
            problem(
                    callback.activity(),
                    "did not return within %d ms".formatted(callback.timeout().toMillis()));
        }
    }

    void report(Diagnosis diagnosis) {
        detectHangs();
        problems.report("feature " + name, diagnosis);
    }

    /// Interrupts the background tasks.
    void close() {
        closed = true;
        tasks.forEach(Thread::interrupt);
    }
}
