package io.tamada.features.operations.model;

import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.util.Objects;

/// Calls a [StepAction], and converts its failures into results. Any other unchecked exception than
/// a `ProblemException` is a bug, and reaches the caller.
public final class StepCalls {
    private StepCalls() {}

    public static StepCheck check(StepAction action, DurableOperation operation)
            throws InterruptedException {
        try {
            return action.check(operation, Objects.requireNonNull(operation.currentStep()));
        } catch (ProblemException refusal) {
            return refusal.problem().status() == 503
                    ? StepCheck.waiting(refusal.problem().detail())
                    : StepCheck.fail(refusal.problem().detail());
        } catch (InterruptedException | RuntimeException other) {
            throw other;
        } catch (Exception failure) {
            return StepCheck.waiting(describe(failure));
        }
    }

    /// Executes the action, and returns the next record.
    public static OperationTransitions.StepTransition execute(
            StepAction action, DurableOperation operation) throws InterruptedException {
        try {
            action.execute(operation, Objects.requireNonNull(operation.currentStep()));
            return new OperationTransitions.StepTransition(
                    operation, OperationTransitions.FollowUp.WAIT);
        } catch (ProblemException refusal) {
            return OperationTransitions.afterFailedExecution(operation, refusal.problem().detail());
        } catch (InterruptedException | RuntimeException other) {
            throw other;
        } catch (Exception failure) {
            return OperationTransitions.afterFailedExecution(operation, describe(failure));
        }
    }

    private static String describe(Exception failure) {
        return failure instanceof IOException io
                ? FileFailure.text(io)
                : String.valueOf(failure.getMessage());
    }
}
