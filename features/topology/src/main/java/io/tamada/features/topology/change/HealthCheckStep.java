package io.tamada.features.topology.change;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.TopologyHealthRules;
import io.tamada.rest.api.UnavailableException;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/// Waits until the cluster works as configured, and records the change as an event.
final class HealthCheckStep implements StepAction {

    /// The note that the cluster has not become healthy although the change cannot be undone.
    private static final String GIVEN_UP = "unhealthy";

    private static final String RECORDED = "change_recorded";

    private final TopologySite site;
    private final StallWatch watch;

    HealthCheckStep(TopologySite site) {
        this.site = site;
        this.watch = new StallWatch(site.context().clock());
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step)
            throws UnavailableException {
        if (operation.notes().containsKey(RECORDED)) {
            String problem = operation.notes().get(GIVEN_UP);
            return problem == null
                    ? StepCheck.done("The cluster is healthy.")
                    : StepCheck.skip(
                            "The change cannot be undone, and the cluster is not healthy: "
                                    + problem);
        }
        ClusterShape shape = site.shape(/* probesEtcd= */ true);
        String problem =
                TopologyHealthRules.problem(
                        shape,
                        ChangeSummary.of(operation).nodes(),
                        site.cluster()
                                .members()
                                .collect(shape.view().members(), "/pooler", JsonNode.class)
                                .keySet());
        StepCheck record = StepCheck.execute("Recording the change.");
        if (problem == null) {
            return record.noting(Map.of(RECORDED, "true"));
        }
        String stall = watch.stall(operation, shape, 0);
        if (stall == null) {
            return StepCheck.waiting(problem);
        }
        return operation.isPastPointOfNoReturn()
                ? record.noting(Map.of(RECORDED, "true", GIVEN_UP, problem))
                : StepCheck.fail(stall + " " + problem);
    }

    @Override
    public void execute(DurableOperation operation, OperationStep step) {
        site.record(EventKind.TOPOLOGY_CHANGED, ChangeSummary.of(operation).text(), operation);
    }
}
