package io.tamada.features.operations;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import java.util.function.Function;

/// One kind of operation as it takes part in the tests of all pairs. A kind has several cases if
/// its parameters lead to different steps.
///
/// @param name begins with the name of the kind.
/// @param setup installs the feature in a cluster of `db1`, `db2` and `db3`, and creates the state
///     that the operation needs. The setup of the other case of the pair works on the same cluster.
public record PairCase(String name, SetupPhase phase, Function<ModelCluster, PreparedCase> setup) {

    /// The order in which the two cases of a pair prepare the cluster.
    public enum SetupPhase {
        /// The cluster is upgraded.
        VERSION,
        /// The settings and the data change.
        CONTENTS,
        /// Backups are taken.
        BACKUPS,
        /// A changeover is completed.
        CHANGEOVER,
        /// A new secret is announced, after which no changeover could begin.
        SECRET,
        /// Dedicated clusters are added.
        DEDICATED_CLUSTERS,
        /// The cluster is linked with another region, which gets its settings and its data.
        REGIONS
    }

    /// What an operation promises about the cluster, once all operations have ended.
    public interface OperationPromise {
        /// Asserts the whole effect of an operation that has succeeded, and otherwise that the
        /// cluster is in the state that the result describes.
        void assertKept(DurableOperation operation) throws Exception;
    }

    /// @param beforeStart runs just before each request.
    public record PreparedCase(
            ModelRequest<?> request, OperationPromise promise, Runnable beforeStart) {
        public PreparedCase(ModelRequest<?> request, OperationPromise promise) {
            this(request, promise, () -> {});
        }
    }

    public static boolean hasSucceeded(DurableOperation operation) {
        return operation.state() == OperationState.SUCCEEDED;
    }

    @Override
    public String toString() {
        return name;
    }
}
