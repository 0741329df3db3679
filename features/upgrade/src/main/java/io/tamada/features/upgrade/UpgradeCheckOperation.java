package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.platform.dependency.ClusterResource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// The operation `upgrade-check`, which changes nothing. Its result is in the note `assessment`.
final class UpgradeCheckOperation implements OperationKind {

    static final String KIND = "upgrade-check";

    private static final String CLEAN_UP = "clean-up";

    private final Map<String, StepAction> actions;

    UpgradeCheckOperation(UpgradeEffects site) {
        var assessment = new AssessmentStep(site, /* mustBePossible= */ false);
        actions = new HashMap<>(assessment.actions());
        actions.put(CLEAN_UP, assessment.removal());
    }

    static PlanResult plan(UpgradeRequest request, ClusterView view) {
        return request.plan(
                view,
                primary -> {
                    List<OperationStep> steps =
                            new ArrayList<>(AssessmentStep.planned(view, primary, request.to()));
                    steps.add(
                            OperationStep.of(
                                    CLEAN_UP,
                                    primary,
                                    "Remove the trial cluster",
                                    UpgradeRules.SHORT_TIMEOUT));
                    return new PlanResult.Planned(
                            steps,
                            ResourceClaims.replacing(ClusterResource.UPGRADE_FILES),
                            List.of());
                });
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, UpgradeRequest.class, request -> plan(request, cluster));
    }

    @Override
    public Map<String, StepAction> actions() {
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        UpgradeAssessment assessment = UpgradeAssessment.of(operation.notes());
        return "The cluster %s be upgraded in place to PostgreSQL %d.\n%s"
                .formatted(
                        assessment.inPlacePossible() ? "can" : "cannot",
                        assessment.to(),
                        assessment.text(Diagnosis.Grade.WARN))
                .strip();
    }
}
