package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.OperationTransitions;
import io.tamada.features.operations.model.OperationTransitions.FollowUp;
import io.tamada.features.operations.model.OperationTransitions.StepTransition;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCalls;
import io.tamada.features.operations.model.StepCheck;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs one operation against an [OperationModel], one move at a time. A move is one check or one
/// execution. Every move uses new instances of the kind, which know only the stored record.
public final class ModelRun<M extends OperationModel> {

    /// A run stops after this many moves, which only an operation that waits or is stuck needs.
    private static final int MAX_MOVES = 400;

    /// The death of the runner. It is an `Error`, so that no action catches it.
    private static final class RunnerDeath extends Error {
        private static final long serialVersionUID = 1;
    }

    private final M model;
    private DurableOperation operation;
    private boolean mustExecute;

    /// The runner dies at this crash point, counted from 1. It never dies if the value is 0.
    private int fatalCrashPoint;

    private int crashPoints;

    public ModelRun(M model, DurableOperation operation) {
        this.model = model;
        this.operation = operation;
    }

    /// Plans an operation of the model's kind, which must accept the parameters.
    public static <M extends OperationModel> ModelRun<M> start(
            M model, String id, JsonNode parameters) {
        OperationKind kind = model.agents().values().iterator().next();
        PlanResult plan = kind.plan(parameters, model.view());
        assertThat(plan).isInstanceOf(PlanResult.Planned.class);
        var steps = ((PlanResult.Planned) plan).steps();
        return new ModelRun<>(
                model,
                DurableOperation.planned(
                        id, kind.name(), "test", parameters, steps, Instant.EPOCH));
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
        OperationStep step = Objects.requireNonNull(operation.currentStep());
        OperationKind kind = runner(step);
        model.onCrashPoint(this::passCrashPoint);
        try {
            if (kind == null) {
                killRunner();
            } else {
                store(kind, call(action(kind, step)));
            }
        } catch (RunnerDeath _) {
            killRunner();
        } finally {
            model.onCrashPoint(() -> {});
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

    /// Returns the kind of the first agent that may work on the step; null if none may.
    private @Nullable OperationKind runner(OperationStep step) {
        return model.agents().entrySet().stream()
                .filter(agent -> operation.mayRunOn(agent.getKey()))
                .map(Map.Entry::getValue)
                .filter(kind -> action(kind, step).canRunHere(operation, step))
                .findFirst()
                .orElse(null);
    }

    private StepAction action(OperationKind kind, OperationStep step) {
        StepAction forward = Objects.requireNonNull(kind.actions().get(step.action()));
        return operation.state().isUndoing() ? forward.undo() : forward;
    }
}
