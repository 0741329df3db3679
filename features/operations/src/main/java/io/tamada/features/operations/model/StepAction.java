package io.tamada.features.operations.model;

import java.io.IOException;

/// The implementation of a step. The runner calls [#check], calls [#execute] if the check asks for
/// it, and checks again. Only a check can complete a step, so every step is verified.
///
/// A runner can die at any moment, and another one then begins with a check. An action therefore
/// keeps no state in memory between calls, and must be safe to execute again. The thread is
/// interrupted when the operation is cancelled, when the step times out, and when the runner loses
/// its lease; both methods must then return or throw promptly.
///
/// Both methods may throw a checked exception or a `ProblemException`, whose message is shown to
/// the operator. A check that throws is repeated until the step times out, but a refusal with
/// another status than 503 fails the step. An execution that throws is attempted three times.
/// [StepDefinition] builds an action from functions.
public interface StepAction {

    /// The undo action of a step that leaves nothing to reverse. It keeps the result of the step,
    /// but not what the step was waiting for.
    StepAction NOTHING_TO_UNDO =
            (_, step) ->
                    StepCheck.done(
                            step.state() == StepState.RUNNING
                                    ? "The step was interrupted."
                                    : step.message());

    /// Whether this agent may work on the step now, for example because it is the leader. Unlike
    /// [OperationStep#node], the result may change, and another agent then takes over. The method
    /// answers from memory. The undo action decides for itself.
    default boolean canRunHere(DurableOperation operation, OperationStep step) {
        return true;
    }

    /// Compares the real state with the goal of the step, and changes nothing.
    StepCheck check(DurableOperation operation, OperationStep step) throws Exception;

    /// Does the work. An action that only checks or waits does not implement this method.
    default void execute(DurableOperation operation, OperationStep step) throws Exception {
        throw new IOException("The action " + step.action() + " cannot be executed.");
    }

    /// Returns the action that reverses this one. It must also cope with an execution that was
    /// interrupted or never began.
    default StepAction undo() {
        return NOTHING_TO_UNDO;
    }
}
