package io.tamada.features.operations.command;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepState;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Prints what has changed in an operation since the previous call, one line for each change.
final class ProgressPrinter {

    /// An operation has no runner for a moment whenever its next step belongs to another member.
    private static final Duration RUNNER_CHANGE_TIME = Duration.ofSeconds(3);

    private final Consumer<String> out;
    private final Map<Integer, String> printed = new HashMap<>();
    private String runnerLine = "";
    private Deadline runnerChangeEnd = Deadline.after(RUNNER_CHANGE_TIME);

    ProgressPrinter(Consumer<String> out) {
        this.out = out;
    }

    void print(StoredOperation stored) {
        DurableOperation operation = stored.operation();
        String runner =
                stored.runner() == null
                        ? "Waiting for an agent to take over.\n"
                        : "The agent of %s runs the operation.\n".formatted(stored.runner());
        if (stored.runner() != null) {
            runnerChangeEnd = Deadline.after(RUNNER_CHANGE_TIME);
        }
        boolean isChangingRunner = stored.runner() == null && !runnerChangeEnd.hasPassed();
        if (stored.isActive() && !isChangingRunner && !runner.equals(runnerLine)) {
            runnerLine = runner;
            out.accept(runner);
        }
        List<OperationStep> steps = operation.steps();
        for (int i = 0; i < steps.size(); i++) {
            OperationStep step = steps.get(i);
            String line =
                    "[%d/%d] %s: %s. %s"
                            .formatted(
                                    i + 1,
                                    steps.size(),
                                    step.description(),
                                    step.state().label(),
                                    step.message())
                            .strip();
            if (step.state() != StepState.PENDING && !line.equals(printed.put(i, line))) {
                out.accept(line + "\n");
            }
        }
    }
}
