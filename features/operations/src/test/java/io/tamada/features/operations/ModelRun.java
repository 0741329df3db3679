package io.tamada.features.operations;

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
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs one operation in a [ModelCluster], one move at a time. A move is one check or one
/// execution. Every move uses new instances of the kind, which know only the stored record.
public final class ModelRun<M extends OperationModel> {

    /// A run stops after this many moves, which only an operation that waits or is stuck needs.
    private static final int MAX_MOVES = 400;

    /// The death of the runner. It is an `Error`, so that no action catches it.
    private static final class RunnerDeath extends Error {
        private static final long serialVersionUID = 1;
    }

    private final M model;
    private final Function<ModelMember, OperationKind> kinds;
    private @Nullable ModelMember runner;
    private DurableOperation operation;
    private boolean mustExecute;

    /// The runner dies at this crash point, counted from 1. It never dies if the value is 0.
    private int fatalCrashPoint;

    private int crashPoints;

    /// @param kinds returns a new instance of the kind for a member's agent.
    public ModelRun(
            M model, Function<ModelMember, OperationKind> kinds, DurableOperation operation) {
        this.model = model;
        this.kinds = kinds;
        this.operation = operation;
    }

    public M model() {
        return model;
    }

    /// The record as it is stored.
    public DurableOperation operation() {
        return operation;
    }

    /// Runs until the operation has finished, or has waited or been stuck for many moves.
    public DurableOperation finish() throws InterruptedException {
        return runUntil(_ -> false);
    }

    /// Like [#finish], but also stops as soon as the record meets the condition.
    public DurableOperation runUntil(Predicate<DurableOperation> stop) throws InterruptedException {
        for (int i = 0; i < MAX_MOVES && isActive() && !stop.test(operation); i++) {
            move();
        }
        return operation;
    }

    /// Makes this many moves, or fewer if the operation finishes.
    public void move(int moves) throws InterruptedException {
        for (int i = 0; i < moves && isActive(); i++) {
            move();
        }
    }

    /// Kills the runner between two moves. The next runner begins with a check.
    public void killRunner() {
        mustExecute = false;
    }

    void killRunnerOn(ModelMember member) {
        if (member.equals(runner)) {
            killRunner();
        }
    }

    /// Lets the timeout of the current step expire.
    public void timeOut() {
        operation = OperationTransitions.afterTimeout(operation).operation();
        killRunner();
    }

    /// Requests a cancellation, and returns whether it was accepted.
    public boolean cancel() {
        operation = OperationTransitions.cancel(operation, "test");
        killRunner();
        return operation.isCancellationAccepted();
    }

    /// Runs until the runner dies at this crash point. Returns false if it was never reached.
    boolean runUntilCrash(int crashPoint) throws InterruptedException {
        fatalCrashPoint = crashPoint;
        runUntil(_ -> crashPoints >= crashPoint);
        fatalCrashPoint = 0;
        return crashPoints >= crashPoint;
    }

    private boolean isActive() {
        return !operation.state().isFinished();
    }

    private void move() throws InterruptedException {
        act();
        model.cluster().passTime();
    }

    /// Makes one move, without letting time pass.
    void act() throws InterruptedException {
        OperationStep step = Objects.requireNonNull(operation.currentStep());
        OperationKind kind = chooseRunner(step);
        model.cluster().onCrashPoint(this::passCrashPointOfAgent);
        try {
            if (kind == null) {
                killRunner();
            } else {
                store(kind, call(action(kind, step)));
            }
        } catch (RunnerDeath _) {
            killRunner();
        } finally {
            model.cluster().onCrashPoint(() -> {});
        }
        model.afterMove(operation);
    }

    private StepTransition call(StepAction action) throws InterruptedException {
        if (mustExecute) {
            StepTransition executed = StepCalls.execute(action, operation);
            passCrashPoint();
            return executed;
        }
        StepCheck check = StepCalls.check(action, operation);
        passCrashPoint();
        return OperationTransitions.afterCheck(operation, check);
    }

    private void store(OperationKind kind, StepTransition transition) {
        operation = transition.operation();
        if (operation.state() == OperationState.SUCCEEDED) {
            operation = operation.withResult(kind.summary(operation));
        }
        mustExecute = transition.followUp() == FollowUp.EXECUTE;
        if (mustExecute) {
            // The record says that the action may have been executed, although it was not.
            passCrashPoint();
        }
    }

    private void passCrashPoint() {
        if (++crashPoints == fatalCrashPoint) {
            throw new RunnerDeath();
        }
    }

    /// In the middle of an execution, the agent dies together with the runner.
    private void passCrashPointOfAgent() {
        if (crashPoints + 1 == fatalCrashPoint) {
            model.cluster().parts.forEach(part -> part.agentDied(Objects.requireNonNull(runner)));
        }
        passCrashPoint();
    }

    /// Returns the kind of the first agent that may work on the step; null if none may.
    private @Nullable OperationKind chooseRunner(OperationStep step) {
        for (ModelMember agent : model.runners()) {
            OperationKind kind = operation.mayRunOn(agent.name) ? kinds.apply(agent) : null;
            if (kind != null && action(kind, step).canRunHere(operation, step)) {
                runner = agent;
                return kind;
            }
        }
        return null;
    }

    private StepAction action(OperationKind kind, OperationStep step) {
        StepAction forward = Objects.requireNonNull(kind.actions().get(step.action()));
        return operation.state().isUndoing() ? forward.undo() : forward;
    }
}
