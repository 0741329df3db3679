package io.tamada.features.operations.model;

import io.tamada.core.cluster.ClusterView;
import io.tamada.rest.api.AccessRole;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// A kind of durable operation, such as a rolling restart. A feature contributes kinds by
/// implementing `OperationKindSource`.
public interface OperationKind {

    /// The name in etcd, in the REST API and in commands, such as `rolling-restart`.
    String name();

    /// The lowest role that may start or cancel an operation with these parameters through the REST
    /// API. The parameters have not been validated yet.
    default AccessRole role(JsonNode parameters) {
        return AccessRole.ADMIN;
    }

    /// Validates a request and lists its steps. This method changes nothing.
    PlanResult plan(JsonNode parameters, ClusterView cluster);

    /// The implementations of the steps, by [OperationStep#action]. The names are stored, so a
    /// later release must still know them.
    Map<String, StepAction> actions();

    /// The time between two checks of a step that waits.
    default Duration checkInterval(OperationStep step) {
        return Duration.ofMillis(250);
    }

    /// The result of an operation whose steps are all complete.
    default String summary(DurableOperation operation) {
        return "All steps are complete.";
    }
}
