package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.platform.dependency.ClusterResource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The operation `upgrade-confirm`, which deletes the data that was kept from the former version.
record UpgradeConfirmOperation(UpgradeEffects site) implements OperationKind {

    static final String KIND = "upgrade-confirm";

    private static final String DELETE = "delete-kept-data";

    static PlanResult plan(ClusterView view) {
        VersionChange change = view.versionChange();
        MemberName keeper = change == null ? null : change.keeper();
        if (change == null || keeper == null) {
            return new PlanResult.NothingToDo("No member keeps the data of another version.");
        } else if (view.runningPrimary() == null) {
            return new PlanResult.NotPossible(
                    "The cluster has no primary, so the kept data may still be needed. Run tamada why.");
        }
        OperationStep step =
                OperationStep.of(
                        DELETE,
                        keeper.value(),
                        "Delete the data of PostgreSQL %d on %s"
                                .formatted(change.formerMajor(), keeper),
                        Duration.ofHours(1));
        return new PlanResult.Planned(
                List.of(step.withIrreversible(true)),
                ResourceClaims.replacing(ClusterResource.UPGRADE_FILES),
                List.of());
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return parameters.isEmpty()
                ? plan(cluster)
                : new PlanResult.InvalidParameters("parameters: found a field, expected none");
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(DELETE, StepDefinition.of((_, step) -> check(step), _ -> confirm()));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The former version is no longer kept.";
    }

    private StepCheck check(OperationStep step) throws IOException {
        ClusterView view = site.cluster().view();
        VersionChange change = view.versionChange();
        if (change != null && change.keeper() != null) {
            return StepCheck.execute("Recording the confirmation.");
        }
        MemberUpgradeReport report = site.reportOf(view, new MemberName(step.target()));
        if (report == null) {
            return StepCheck.skip(step.target() + " deletes the data when it returns.");
        }
        return report.keptSystems().isEmpty()
                ? StepCheck.done("The data is deleted.")
                : StepCheck.waiting("Deleting the data.");
    }

    private void confirm() throws IOException {
        VersionChange change = site.cluster().view().versionChange();
        if (change != null) {
            ClusterAccess.require(site.cluster().barrier().confirmVersion(change));
        }
    }
}
