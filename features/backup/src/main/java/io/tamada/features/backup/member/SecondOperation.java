package io.tamada.features.backup.member;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.settings.RepositorySettings;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.rest.api.AccessRole;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// An operation on the second repository.
///
/// @param kind the operation of the first repository, created for the second.
public record SecondOperation(OperationKind kind) implements OperationKind {

    @Override
    public String name() {
        return RepositoryNumber.SECOND.named(kind.name());
    }

    @Override
    public AccessRole role(JsonNode parameters) {
        return kind.role(parameters);
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return RepositoryClaims.apply(
                RepositoryNumber.SECOND,
                kind.plan(
                        parameters, RepositorySettings.project(RepositoryNumber.SECOND, cluster)));
    }

    @Override
    public Map<String, StepAction> actions() {
        return kind.actions();
    }

    @Override
    public Duration checkInterval(OperationStep step) {
        return kind.checkInterval(step);
    }

    @Override
    public String summary(DurableOperation operation) {
        return kind.summary(operation);
    }
}
