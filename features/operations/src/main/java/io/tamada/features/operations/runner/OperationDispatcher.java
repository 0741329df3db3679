package io.tamada.features.operations.runner;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.FeatureThreads;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.RunnerClaim;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.platform.runtime.Waker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Claims the operations that have no runner, runs each on a thread of its own, and renews their
/// leases.
///
/// The dispatcher reads etcd when [#wake] is called. It has a thread, and reads again by itself,
/// only while this agent runs an operation, an operation lacks a runner, or the last read has
/// failed.
public final class OperationDispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(OperationDispatcher.class);

    /// Another agent takes over this long after the runner has died.
    public static final Duration LEASE_TTL = Duration.ofSeconds(10);

    private static final int RENEWALS_PER_TTL = 5;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

    private record RunnerThread(StepRunner runner, Thread thread, Waker waker) {

        void stop() {
            runner.stop();
            waker.wake();
        }
    }

    private final OperationStore store;
    private final Function<String, @Nullable OperationKind> kinds;
    private final String self;
    private final TimeSource clock;
    private final FeatureThreads threads;
    private final Duration leaseTtl;
    private final Consumer<DurableOperation> onFinished;
    private final Waker waker = new Waker();
    private final Map<String, RunnerThread> runners = new ConcurrentHashMap<>();

    private volatile int activeCount;
    private volatile boolean closed;
    private boolean hasThread;
    private boolean woken;

    /// @param kinds returns null for a kind that this agent does not know.
    /// @param onFinished receives each operation that this agent finishes.
    public OperationDispatcher(
            OperationStore store,
            Function<String, @Nullable OperationKind> kinds,
            String self,
            TimeSource clock,
            FeatureThreads threads,
            Duration leaseTtl,
            Consumer<DurableOperation> onFinished) {
        this.store = store;
        this.kinds = kinds;
        this.self = self;
        this.clock = clock;
        this.threads = threads;
        this.leaseTtl = leaseTtl;
        this.onFinished = onFinished;
    }

    /// Reports that the locks or the runners may have changed. This method does not block.
    public synchronized void wake() {
        woken = true;
        if (hasThread) {
            waker.wake();
        } else if (!closed) {
            hasThread = true;
            threads.start("dispatcher", this::dispatchUntilIdle);
        }
    }

    /// The number of active operations in the cluster.
    public int activeCount() {
        return activeCount;
    }

    /// The number of operations that this agent runs and whose current step keeps failing.
    public long stuckCount() {
        return runners.values().stream()
                .map(running -> running.runner().lastWritten())
                .filter(operation -> operation != null && !operation.problem().isEmpty())
                .count();
    }

    /// Stops the runners. They release their claims, so that other agents take over at once.
    public void close() throws InterruptedException {
        closed = true;
        waker.wake();
        List<RunnerThread> all = List.copyOf(runners.values());
        all.forEach(RunnerThread::stop);
        for (RunnerThread running : all) {
            boolean _ = running.thread().join(CLOSE_TIMEOUT);
        }
    }

    private void dispatchUntilIdle() throws InterruptedException {
        while (true) {
            synchronized (this) {
                woken = false;
            }
            boolean again = !closed && dispatch();
            synchronized (this) {
                if (closed || !(again || woken)) {
                    hasThread = false;
                    return;
                }
            }
            boolean _ = waker.sleep(leaseTtl.dividedBy(RENEWALS_PER_TTL));
        }
    }

    /// Returns whether another pass is needed even if nothing changes in etcd.
    private boolean dispatch() {
        runners.values().removeIf(running -> !running.thread().isAlive());
        runners.values().forEach(running -> renew(running.runner()));
        try {
            List<StoredOperation> active = store.active();
            activeCount = active.size();
            runners.forEach((id, running) -> supervise(id, running, active));
            boolean isUnclaimed = false;
            for (StoredOperation stored : active) {
                if (stored.runner() == null && !runners.containsKey(stored.id())) {
                    claim(stored);
                    // This agent may become the one that can run the step, without a notification.
                    isUnclaimed |=
                            kinds.apply(stored.operation().kind()) != null
                                    && stored.operation().mayRunOn(self);
                }
            }
            return isUnclaimed || !runners.isEmpty();
        } catch (OperationStoreException failure) {
            if (failure.isRejected()) {
                LOG.warn("Durable operations cannot be read or claimed: {}", failure.getMessage());
            }
            return !failure.isRejected() || !runners.isEmpty();
        } catch (RuntimeException bug) {
            LOG.error("The dispatcher of durable operations has failed and continues", bug);
            return !runners.isEmpty();
        }
    }

    private void renew(StepRunner runner) {
        Monotonic sent = clock.now();
        try {
            if (store.renew(runner.claim())) {
                runner.leaseRenewed(sent.plus(leaseTtl));
            } else {
                runner.stop();
            }
        } catch (OperationStoreException failure) {
            LOG.debug(
                    "The lease of operation {} was not renewed: {}",
                    runner.claim().operationId(),
                    failure.getMessage());
        }
        runner.supervise(null);
    }

    private void supervise(String id, RunnerThread running, List<StoredOperation> active) {
        active.stream()
                .filter(stored -> stored.id().equals(id) && self.equals(stored.runner()))
                .findFirst()
                .ifPresentOrElse(
                        stored -> running.runner().supervise(stored.operation()), running::stop);
    }

    private void claim(StoredOperation stored) throws OperationStoreException {
        OperationKind kind = kinds.apply(stored.operation().kind());
        if (kind == null || closed || !StepRunner.canRun(kind, stored.operation(), self)) {
            return;
        }
        Monotonic sent = clock.now();
        RunnerClaim claim = store.claim(stored, self, leaseTtl);
        if (claim != null) {
            LOG.info(
                    "This agent runs operation {} ({}, started by {})",
                    stored.id(),
                    kind.name(),
                    stored.operation().actor());
            StepRunner runner =
                    new StepRunner(store, kind, claim, self, clock, sent.plus(leaseTtl));
            Waker sleeper = new Waker();
            Thread thread = threads.start("operation-" + stored.id(), () -> run(runner, sleeper));
            runners.put(stored.id(), new RunnerThread(runner, thread, sleeper));
        }
    }

    /// If this method throws, the claim ends with its lease, which delays the next attempt.
    private void run(StepRunner runner, Waker sleeper) throws InterruptedException {
        for (Duration delay = runner.advance(); delay != null; delay = runner.advance()) {
            boolean _ = sleeper.sleep(delay);
        }
        DurableOperation last = runner.lastWritten();
        if (last != null && last.state().isFinished()) {
            onFinished.accept(last);
            return;
        }
        try {
            store.release(runner.claim());
        } catch (OperationStoreException failure) {
            LOG.debug(
                    "The claim of operation {} ends with its lease: {}",
                    runner.claim().operationId(),
                    failure.getMessage());
        }
    }
}
