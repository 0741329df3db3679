package io.tamada.features.operations;

import io.tamada.features.operations.model.DurableOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Connects the real steps of a feature's operations to a [ModelCluster].
public interface OperationModel extends ModelPart {

    /// The cluster whose agents run the operations.
    ModelCluster cluster();

    /// Returns the agents that can run the operations. The first one that may work on a step is its
    /// runner.
    default List<ModelMember> runners() {
        return cluster().upMembers();
    }

    /// Returns why the endpoint of the feature refuses a request before it is planned, or null.
    default @Nullable String refusal() {
        return null;
    }

    /// Called after every check and execution of an operation of this feature, also after one that
    /// was interrupted. The model asserts the invariants of the operation here.
    default void afterMove(DurableOperation operation) {}
}
