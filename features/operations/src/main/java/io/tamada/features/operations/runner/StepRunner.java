package io.tamada.features.operations.runner;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.OperationTransitions.FollowUp;
import io.tamada.features.operations.model.OperationTransitions.StepTransition;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCalls;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.store.OperationStore;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.RunnerClaim;
import io.tamada.features.operations.store.StoredOperation;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs one claimed operation, one check at a time. One thread calls [#advance], and another one
/// calls [#supervise] and [#stop].
///
/// Before every execution the runner writes the record, conditional on its claim and on the
/// record's revision. A runner that has lost its claim, or has missed a cancellation, therefore
/// cannot begin an execution.
final class StepRunner {

    private static final Logger LOG = LoggerFactory.getLogger(StepRunner.class);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration STUCK_RETRY_INTERVAL = Duration.ofSeconds(10);

    /// The step that is being worked on, and when it times out.
    private record ActiveStep(int index, OperationState direction, Monotonic deadline) {

        boolean isCurrentIn(DurableOperation operation) {
            return operation.currentIndex() == index && operation.state() == direction;
        }
    }

    private interface ActionCall<T> {
        T call() throws InterruptedException;
    }

    private final OperationStore store;
    private final OperationKind kind;
    private final RunnerClaim claim;
    private final String self;
    private final TimeSource clock;

    private volatile Monotonic leaseExpiry;
    private volatile boolean stopped;
    private volatile @Nullable ActiveStep activeStep;
    private volatile @Nullable DurableOperation lastWritten;

    /// The thread that is inside an action. Requests to etcd are never interrupted.
    private @Nullable Thread inAction;

    /// @param leaseExpiry the earliest time at which the claim's lease can expire.
    StepRunner(
            OperationStore store,
            OperationKind kind,
            RunnerClaim claim,
            String self,
            TimeSource clock,
            Monotonic leaseExpiry) {
        this.store = store;
        this.kind = kind;
        this.claim = claim;
        this.self = self;
        this.clock = clock;
        this.leaseExpiry = leaseExpiry;
    }

    /// Whether this member can work on the current step. An action that the kind does not have was
    /// planned by a later release.
    static boolean canRun(OperationKind kind, DurableOperation operation, String self) {
        OperationStep step = operation.currentStep();
        StepAction action = step == null ? null : kind.actions().get(step.action());
        return step != null
                && action != null
                && operation.mayRunOn(self)
                && (operation.state().isUndoing() ? action.undo() : action)
                        .canRunHere(operation, step);
    }

    /// Checks the current step, stores the result, and executes the action if the check asks for
    /// it.
    ///
    /// @return the time to wait before the next call; null if this runner has no more work.
    @Nullable Duration advance() {
        if (!mayAct()) {
            return null;
        }
        try {
            StoredOperation stored = store.find(claim.operationId());
            return stored != null
                            && self.equals(stored.runner())
                            && canRun(kind, stored.operation(), self)
                    ? advance(stored)
                    : null;
        } catch (OperationStoreException failure) {
            LOG.debug("Operation {}: {}", claim.operationId(), failure.getMessage());
            return RETRY_INTERVAL;
        }
    }

    private @Nullable Duration advance(StoredOperation stored) throws OperationStoreException {
        DurableOperation operation = stored.operation();
        OperationStep step = Objects.requireNonNull(operation.currentStep());
        StepAction forward = Objects.requireNonNull(kind.actions().get(step.action()));
        StepAction action = operation.state().isUndoing() ? forward.undo() : forward;

        StepTransition checked = check(action, operation, step);
        if (checked == null) {
            return CHECK_INTERVAL;
        }
        StoredOperation saved = save(stored, checked);
        if (saved == null) {
            return CHECK_INTERVAL;
        }
        if (checked.followUp() == FollowUp.WAIT) {
            return kind.checkInterval(Objects.requireNonNull(saved.operation().currentStep()));
        } else if (checked.followUp() != FollowUp.EXECUTE) {
            return delay(checked);
        }

        DurableOperation begun = saved.operation();
        StepTransition executed =
                call(
                        () -> StepCalls.execute(action, begun),
                        bug -> OperationTransitions.afterFailedExecution(begun, bug));
        return executed == null || save(saved, executed) == null ? CHECK_INTERVAL : delay(executed);
    }

    /// Returns null if the check was interrupted for another reason than the timeout.
    private @Nullable StepTransition check(
            StepAction action, DurableOperation operation, OperationStep step) {
        ActiveStep active = activeStep;
        if (active == null || !active.isCurrentIn(operation)) {
            active =
                    new ActiveStep(
                            operation.currentIndex(),
                            operation.state(),
                            clock.now().plus(step.timeout()));
            activeStep = active;
        }
        StepCheck check = call(() -> StepCalls.check(action, operation), StepCheck::fail);
        StepTransition checked =
                check == null ? null : OperationTransitions.afterCheck(operation, check);
        boolean unfinished = checked == null || active.isCurrentIn(checked.operation());
        if (unfinished && clock.now().isAtOrAfter(active.deadline())) {
            activeStep = null;
            return OperationTransitions.afterTimeout(operation);
        }
        return checked;
    }

    /// Returns null if the write was refused.
    private @Nullable StoredOperation save(StoredOperation stored, StepTransition transition)
            throws OperationStoreException {
        DurableOperation next = transition.operation();
        if (transition.followUp() != FollowUp.EXECUTE && next.equals(stored.operation())) {
            return stored;
        }
        if (next.state() == OperationState.SUCCEEDED) {
            next = next.withResult(kind.summary(next));
        }
        StoredOperation saved = store.save(claim, stored, next);
        if (saved != null) {
            lastWritten = next;
            log(stored.operation(), next);
        }
        return saved;
    }

    private static void log(DurableOperation before, DurableOperation after) {
        int index = before.currentIndex();
        OperationStep step = after.steps().get(index);
        if (!step.message().equals(before.steps().get(index).message())) {
            LOG.info(
                    "Operation {}, step {} of {} ({}): {}",
                    after.id(),
                    index + 1,
                    after.steps().size(),
                    step.state().label(),
                    step.message());
        }
        if (!after.problem().isEmpty() && !after.problem().equals(before.problem())) {
            LOG.warn(
                    "Operation {} is stuck and repeats step {}: {}",
                    after.id(),
                    index + 1,
                    after.problem());
        }
        if (after.state() == OperationState.FAILED) {
            LOG.warn("Operation {} has failed: {}", after.id(), after.result());
        } else if (after.state().isFinished()) {
            LOG.info("Operation {} has finished: {}", after.id(), after.result());
        }
    }

    private static @Nullable Duration delay(StepTransition transition) {
        if (transition.operation().state().isFinished()) {
            return null;
        }
        return switch (transition.followUp()) {
            case CONTINUE, EXECUTE -> Duration.ZERO;
            case WAIT -> CHECK_INTERVAL;
            case BACK_OFF ->
                    transition.operation().problem().isEmpty()
                            ? RETRY_INTERVAL
                            : STUCK_RETRY_INTERVAL;
        };
    }

    /// Calls a method of an action. Returns null if the call was interrupted or may not begin,
    /// because an interrupted action can return a result that is not true.
    private <T> @Nullable T call(ActionCall<T> call, Function<String, T> onBug) {
        synchronized (this) {
            if (!mayAct()) {
                return null;
            }
            inAction = Thread.currentThread();
        }
        T result;
        try {
            result = call.call();
        } catch (InterruptedException _) {
            result = null;
        } catch (RuntimeException bug) {
            LOG.error("Operation {}: an action has thrown an exception", claim.operationId(), bug);
            result =
                    onBug.apply(
                            "An internal error has occurred. The log of %s has the details."
                                    .formatted(self));
        } finally {
            synchronized (this) {
                inAction = null;
            }
        }
        return Thread.interrupted() ? null : result;
    }

    private boolean mayAct() {
        return !stopped && clock.now().isBefore(leaseExpiry);
    }

    RunnerClaim claim() {
        return claim;
    }

    /// The record that this runner has written last; null before its first write.
    @Nullable DurableOperation lastWritten() {
        return lastWritten;
    }

    void leaseRenewed(Monotonic expiry) {
        leaseExpiry = expiry;
    }

    /// Interrupts an action that should not go on.
    ///
    /// @param latest the record in etcd; null if it could not be read.
    synchronized void supervise(@Nullable DurableOperation latest) {
        ActiveStep active = activeStep;
        boolean cancelled =
                active != null
                        && latest != null
                        && active.direction() == OperationState.RUNNING
                        && latest.state().isUndoing();
        boolean timedOut = active != null && clock.now().isAtOrAfter(active.deadline());
        if (inAction != null && (cancelled || timedOut || !mayAct())) {
            inAction.interrupt();
        }
    }

    /// Makes the runner give up as soon as possible.
    void stop() {
        stopped = true;
        supervise(null);
    }
}
