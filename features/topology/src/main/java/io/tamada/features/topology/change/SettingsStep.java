package io.tamada.features.topology.change;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.UnavailableException;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Changes the dynamic configuration. The previous values are stored in a note first.
///
/// @param restores whether the step is the undo action.
record SettingsStep(TopologySite site, boolean restores) implements StepAction {

    /// Returns the edit that reverses the step with this action.
    static SettingsEdit previous(DurableOperation operation, String action) {
        return SettingsEdit.parse(operation.notes().getOrDefault(action, "{}"));
    }

    private SettingsEdit wanted(DurableOperation operation, OperationStep step) {
        return restores ? previous(operation, step.action()) : SettingsEdit.parse(step.target());
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        ClusterConfig config = site.cluster().view().config();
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
    public void execute(DurableOperation operation, OperationStep step) {
        site.edit(wanted(operation, step), operation.actor());
    }

    @Override
    public StepAction undo() {
        return new SettingsStep(site, /* restores= */ true);
    }
}
