package io.tamada.features.operations.model;

/// What a step has found, together with the change that it would make next.
///
/// @param change is applied if the check asks for execution.
public record StepMove(StepCheck check, MoveChange change) {

    public interface MoveChange {
        void apply() throws Exception;
    }

    /// Compares the real state with the goal of a step.
    public interface MoveRule {
        StepMove decide(DurableOperation operation) throws Exception;
    }

    public static StepMove of(StepCheck check) {
        return new StepMove(check, () -> {});
    }

    public static StepMove done(String message) {
        return of(StepCheck.done(message));
    }

    public static StepMove waiting(String reason) {
        return of(StepCheck.waiting(reason));
    }

    public static StepMove fail(String reason) {
        return of(StepCheck.fail(reason));
    }

    public static StepMove execute(String message, MoveChange change) {
        return new StepMove(StepCheck.execute(message), change);
    }

    public boolean isDone() {
        return check.finding() == StepCheck.StepFinding.DONE;
    }
}
