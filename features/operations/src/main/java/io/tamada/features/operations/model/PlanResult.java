package io.tamada.features.operations.model;

import java.util.List;
import java.util.Set;

/// The result of planning an operation.
public sealed interface PlanResult {

    /// @param locks the names of what the operation needs exclusively. Two operations that share a
    ///     lock cannot be active at the same time.
    /// @param warnings what the operator should know before the operation starts.
    record Planned(List<OperationStep> steps, Set<String> locks, List<String> warnings)
            implements PlanResult {

        /// The lock of every operation that stops servers or moves the leader.
        public static final String SERVERS_LOCK = "servers";

        /// All locks are written in one transaction, and etcd limits its size.
        private static final int MAX_LOCKS = 32;

        public Planned {
            if (steps.isEmpty() || locks.isEmpty() || locks.size() > MAX_LOCKS) {
                throw new IllegalArgumentException(
                        "An operation needs at least one step, and 1 to %d locks."
                                .formatted(MAX_LOCKS));
            }
            steps = List.copyOf(steps);
            locks = Set.copyOf(locks);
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
