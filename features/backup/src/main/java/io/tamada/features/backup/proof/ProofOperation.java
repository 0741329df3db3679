package io.tamada.features.backup.proof;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import java.util.Map;

public final class ProofOperation implements OperationKind {
    public ProofOperation(BackupServices services) {}

    @Override
    public String name() {
        return "backup-proof";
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
