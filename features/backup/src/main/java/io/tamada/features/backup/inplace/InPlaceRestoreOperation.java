package io.tamada.features.backup.inplace;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import java.util.Map;

public final class InPlaceRestoreOperation implements OperationKind {
    public InPlaceRestoreOperation(BackupServices services) {}

    @Override
    public String name() {
        return "restore-in-place";
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return new PlanResult.NotPossible("TO BE WRITTEN");
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of();
    }
}
