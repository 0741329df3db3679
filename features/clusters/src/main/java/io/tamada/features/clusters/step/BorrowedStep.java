package io.tamada.features.clusters.step;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.rest.api.ApiJson;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Runs a step of another kind of operation, which expects other parameters.
///
/// @param parameters derives those parameters from the operation that has borrowed the step.
public record BorrowedStep(StepAction action, Function<DurableOperation, Object> parameters)
        implements StepAction {

    /// Borrows all steps of a kind. The caller can add its own steps to the result.
    public static Map<String, StepAction> allOf(
            Map<String, StepAction> actions, Function<DurableOperation, Object> parameters) {
        Map<String, StepAction> borrowed = new HashMap<>();
        actions.forEach((name, action) -> borrowed.put(name, new BorrowedStep(action, parameters)));
        return borrowed;
    }

    private DurableOperation translated(DurableOperation operation) {
        return operation.withParameters(ApiJson.MAPPER.valueToTree(parameters.apply(operation)));
    }

    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        return action.canRunHere(translated(operation), step);
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws Exception {
        return action.check(translated(operation), step);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) throws Exception {
        action.execute(translated(operation), step);
    }

    @Override
    public StepAction undo() {
        return new BorrowedStep(action.undo(), parameters);
    }
}
