package io.tamada.features.topology.change;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.rest.api.ApiJson;
import java.util.Map;

/// Changes the dynamic configuration. The previous values are stored in a note first.
final class SettingsStep extends TopologyStep {

    private final boolean restores;

    SettingsStep(ClusterGateway gateway) {
        this(gateway, /* restores= */ false);
    }

    private SettingsStep(ClusterGateway gateway, boolean restores) {
        super(gateway);
        this.restores = restores;
    }

    /// Returns the edit that reverses the step with this action.
    static SettingsEdit previous(DurableOperation operation, String action) {
        return SettingsEdit.parse(operation.notes().getOrDefault(action, "{}"));
    }

    private SettingsEdit wanted(DurableOperation operation, OperationStep step) {
        return restores ? previous(operation, step.action()) : SettingsEdit.parse(step.target());
    }

    @Override
    StepCheck inspect(DurableOperation operation, OperationStep step) {
        ClusterConfig config = gateway.view().config();
        if (config == null) {
            return StepCheck.waiting("etcd has no dynamic configuration.");
        }
        JsonNode present = ApiJson.parse(config.json());
        SettingsEdit wanted = wanted(operation, step);
        if (wanted.pendingIn(present).values().isEmpty()) {
            return StepCheck.done(String.join("; ", wanted.lines()));
        }
        StepCheck change = StepCheck.execute("Changing the dynamic configuration.");
        return operation.notes().containsKey(step.action())
                ? change
                : change.noting(Map.of(step.action(), wanted.inverseIn(present).text()));
    }

    @Override
    void apply(DurableOperation operation, OperationStep step) {
        gateway.edit(wanted(operation, step), operation.actor());
    }

    @Override
    public StepAction undo() {
        return new SettingsStep(gateway, /* restores= */ true);
    }
}
