package io.tamada.features.backup.member;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.settings.RepositoryNumber;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.rest.api.AccessRole;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// An operation on the second repository.
///
/// @param kind the operation of the first repository, created with the services of the second.
public record SecondOperation(OperationKind kind) implements OperationKind {

    /// Gives a plan the lock of its repository. An operation that stops the servers needs both.
    public static PlanResult locking(RepositoryNumber repositoryNumber, PlanResult plan) {
        if (!(plan instanceof PlanResult.Planned(var steps, var locks, var warnings))) {
            return plan;
        }
        Set<String> own =
                new HashSet<>(locks.contains(PlanResult.Planned.SERVERS_LOCK) ? locks : Set.of());
        locks.stream()
                .filter(it -> !it.equals(PlanResult.Planned.SERVERS_LOCK))
                .map(repositoryNumber::named)
                .forEach(own::add);
        return new PlanResult.Planned(steps, own, warnings);
    }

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
        return locking(
                RepositoryNumber.SECOND,
                kind.plan(parameters, RepositoryNumber.SECOND.project(cluster)));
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
        return RepositoryNumber.SECOND.advice(kind.summary(operation));
    }
}
