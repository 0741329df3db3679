package io.tamada.features.operations.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The state machine of a durable operation. Every method is a pure function that returns the next
/// record. A runner stores that record before it acts on it.
public final class OperationTransitions {

    /// A step fails if its check still asks for an execution after this many have failed.
    static final int MAX_FAILURES = 3;

    /// Messages can quote the output of other programs, and must not inflate the record.
    private static final int MAX_MESSAGE_LENGTH = 1000;

    /// What the runner does after it has stored the record.
    public enum FollowUp {
        /// Check the current step at once.
        CONTINUE,
        /// Execute the action of the current step.
        EXECUTE,
        /// Check again shortly.
        WAIT,
        /// Check again after a longer delay, because something has failed.
        BACK_OFF
    }

    public record StepTransition(DurableOperation operation, FollowUp followUp) {}

    private OperationTransitions() {}

    /// Applies the result of a check to the current step.
    public static StepTransition afterCheck(DurableOperation before, StepCheck check) {
        Map<String, String> notes = new HashMap<>(before.notes());
        notes.putAll(check.notes());
        DurableOperation operation = before.withNotes(notes);
        boolean undoing = operation.state().isUndoing();
        OperationStep step =
                current(operation)
                        .withState(undoing ? StepState.UNDOING : StepState.RUNNING)
                        .withMessage(bounded(check.message()));
        return switch (check.finding()) {
            case DONE ->
                    complete(
                            operation, step.withState(undoing ? StepState.UNDONE : StepState.DONE));
            case SKIP ->
                    complete(
                            operation,
                            step.withState(undoing ? StepState.UNDONE : StepState.SKIPPED));
            case WAIT -> new StepTransition(replace(operation, step), FollowUp.WAIT);
            case EXECUTE ->
                    step.failures() >= MAX_FAILURES
                            ? fail(operation, step.error())
                            : new StepTransition(
                                    replace(operation, step.withExecuted(true)), FollowUp.EXECUTE);
            case FAIL -> fail(operation, check.message());
            case ABANDON ->
                    new StepTransition(
                            abandon(
                                    replace(operation, step.withState(StepState.FAILED)),
                                    check.message()),
                            FollowUp.CONTINUE);
        };
    }

    /// Counts a failed execution of the current step. Only the next check can fail the step.
    public static StepTransition afterFailedExecution(DurableOperation operation, String reason) {
        OperationStep step = current(operation);
        return new StepTransition(
                replace(
                        operation,
                        step.withFailures(step.failures() + 1)
                                .withError(bounded(reason))
                                .withMessage(bounded(reason))),
                FollowUp.BACK_OFF);
    }

    /// Fails the current step because its timeout has expired.
    public static StepTransition afterTimeout(DurableOperation operation) {
        OperationStep step = current(operation);
        return fail(
                operation,
                "The step did not complete within %d s. %s"
                        .formatted(step.timeout().toSeconds(), step.message())
                        .strip());
    }

    /// Returns the operation unchanged if it is not running or is past its point of no return.
    public static DurableOperation cancel(DurableOperation operation, String actor) {
        if (operation.state() != OperationState.RUNNING || operation.isPastPointOfNoReturn()) {
            return operation;
        }
        OperationStep step = current(operation);
        DurableOperation stopped =
                step.executed()
                        ? operation
                        : replace(operation, step.withState(StepState.PENDING).withMessage(""));
        return beginUndo(stopped, OperationState.CANCELLING, "Cancelled by " + actor + ".");
    }

    /// Ends an operation that cannot finish, without undoing anything.
    public static DurableOperation abandon(DurableOperation operation, String reason) {
        return operation.state().isFinished() || operation.state() == OperationState.UNKNOWN
                ? operation
                : operation
                        .withState(OperationState.FAILED)
                        .withProblem("")
                        .withResult(bounded(reason));
    }

    private static StepTransition complete(DurableOperation operation, OperationStep step) {
        return new StepTransition(
                finishIfNoStepIsLeft(replace(operation, step).withProblem("")), FollowUp.CONTINUE);
    }

    private static StepTransition fail(DurableOperation operation, String fullReason) {
        String reason = bounded(fullReason);
        OperationStep step = current(operation).withMessage(reason);
        if (operation.state().isUndoing() || operation.isPastPointOfNoReturn()) {
            // There is no other direction to take, so the step is repeated until it succeeds.
            return new StepTransition(
                    replace(operation, step.withFailures(0)).withProblem(reason),
                    FollowUp.BACK_OFF);
        }
        return new StepTransition(
                beginUndo(
                        replace(operation, step.withState(StepState.FAILED)),
                        OperationState.UNDOING,
                        "Step %d (%s) failed. %s"
                                .formatted(
                                        operation.currentIndex() + 1, step.description(), reason)),
                FollowUp.CONTINUE);
    }

    private static DurableOperation beginUndo(
            DurableOperation operation, OperationState state, String reason) {
        // The undo actions get their own attempts.
        List<OperationStep> steps =
                operation.steps().stream().map(step -> step.withFailures(0)).toList();
        return finishIfNoStepIsLeft(operation.withState(state).withSteps(steps).withResult(reason));
    }

    private static DurableOperation finishIfNoStepIsLeft(DurableOperation operation) {
        if (operation.currentIndex() >= 0) {
            return operation;
        }
        return operation.withState(
                switch (operation.state()) {
                    case RUNNING -> OperationState.SUCCEEDED;
                    case CANCELLING -> OperationState.CANCELLED;
                    case UNDOING -> OperationState.FAILED;
                    case SUCCEEDED, FAILED, CANCELLED, UNKNOWN -> operation.state();
                });
    }

    private static OperationStep current(DurableOperation operation) {
        return operation.steps().get(operation.currentIndex());
    }

    private static DurableOperation replace(DurableOperation operation, OperationStep current) {
        List<OperationStep> steps = new ArrayList<>(operation.steps());
        steps.set(operation.currentIndex(), current);
        return operation.withSteps(steps);
    }

    private static String bounded(String message) {
        String line = message.strip().replaceAll("\\p{Cntrl}+", " ");
        return line.length() <= MAX_MESSAGE_LENGTH
                ? line
                : line.substring(0, MAX_MESSAGE_LENGTH) + "...";
    }
}
