package io.tamada.features.clusters;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.postgres.sql.SqlFailure;
import java.io.IOException;

/// What a step has found, together with the change that it would make next.
///
/// @param change is applied if the check asks for execution.
record StepMove(StepCheck check, MoveChange change) {

    interface MoveChange {
        void apply() throws IOException, SqlFailure, InterruptedException;
    }

    /// Compares the real state with the goal of a step.
    interface MoveRule {
        StepMove decide(DurableOperation operation)
                throws IOException, SqlFailure, InterruptedException;
    }

    static StepMove of(StepCheck check) {
        return new StepMove(check, () -> {});
    }

    static StepMove done(String message) {
        return of(StepCheck.done(message));
    }

    static StepMove waiting(String reason) {
        return of(StepCheck.waiting(reason));
    }

    static StepMove fail(String reason) {
        return of(StepCheck.fail(reason));
    }

    static StepMove execute(String message, MoveChange change) {
        return new StepMove(StepCheck.execute(message), change);
    }

    boolean isDone() {
        return check.finding() == StepCheck.StepFinding.DONE;
    }
}
