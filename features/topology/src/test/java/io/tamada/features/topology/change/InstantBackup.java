package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Takes the place of the operation `backup` in a cluster that lacks the backup feature.
record InstantBackup() implements OperationKind {
    static final String KIND = "backup";

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return new PlanResult.Planned(
                List.of(OperationStep.of(KIND, "", "Take a backup", Duration.ofMinutes(1))),
                ResourceClaims.replacing(ClusterResource.REPOSITORY).asRoutine(),
                List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                KIND,
                (operation, _) ->
                        operation.notes().isEmpty()
                                ? StepCheck.waiting("Copying.").noting(Map.of(KIND, "label"))
                                : StepCheck.done("Copied."));
    }
}
