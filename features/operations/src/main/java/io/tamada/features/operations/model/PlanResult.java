package io.tamada.features.operations.model;

import java.util.List;

/// The result of planning an operation.
public sealed interface PlanResult {

    /// @param warnings what the operator should know before the operation starts.
    record Planned(List<OperationStep> steps, ResourceClaims claims, List<String> warnings)
            implements PlanResult {
        public Planned {
            if (steps.isEmpty()) {
                throw new IllegalArgumentException("An operation needs at least one step.");
            }
            steps = List.copyOf(steps);
            warnings = List.copyOf(warnings);
        }
    }

    /// The parameters are wrong, whatever state the cluster is in.
    record InvalidParameters(String message) implements PlanResult {}

    /// The present state of the cluster does not allow the operation.
    record NotPossible(String message) implements PlanResult {}

    /// The operation would have nothing to do.
    record NothingToDo(String message) implements PlanResult {}
}
