package io.tamada.chaos;

import java.time.Instant;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Skips the tests that would begin after the time in `tamada.deadline`, in seconds since 1970,
/// with a reason from which `.ci/selected` reads their names.
public final class TestDeadline implements ExecutionCondition {
    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        Long deadline = Long.getLong("tamada.deadline");
        if (deadline == null
                || context.getTestClass().isEmpty()
                || Instant.now().getEpochSecond() < deadline) {
            return ConditionEvaluationResult.enabled("There is time for it.");
        }
        return ConditionEvaluationResult.disabled(
                "after the deadline: " + context.getRequiredTestClass().getSimpleName());
    }
}
