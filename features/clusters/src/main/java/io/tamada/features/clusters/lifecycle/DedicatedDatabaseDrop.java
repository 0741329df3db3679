package io.tamada.features.clusters.lifecycle;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.clusters.host.ClusterRelay;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operation `drop-dedicated-database`. It destroys a cluster as `destroy-cluster` does, but
/// only if the drop of the cluster's database is still due after the final backup.
public final class DedicatedDatabaseDrop implements ClusterOperationKind {

    private static final String COMMIT = "commit-drop";

    /// @param name the name of the cluster.
    /// @param noBackup whether the cluster is destroyed without a final backup.
    record DedicatedDropRequest(
            @Nullable String name, @Nullable String database, boolean noBackup) {}

    private final ClusterRelay relay;
    private final OperationKind destruction;

    public DedicatedDatabaseDrop(HostMachine host, OperationKind destruction) {
        this.relay = new ClusterRelay(host);
        this.destruction = destruction;
    }

    @Override
    public String name() {
        return HostedClusters.DROP_DATABASE;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters,
                DedicatedDropRequest.class,
                request -> {
                    String problem = DedicatedDatabaseCreation.databaseProblem(request.database());
                    if (problem != null) {
                        return new PlanResult.InvalidParameters(problem);
                    }
                    ObjectNode forCluster = (ObjectNode) parameters.deepCopy();
                    PlanResult result = destruction.plan(forCluster.without("database"), cluster);
                    if (!(result instanceof PlanResult.Planned planned)) {
                        return result;
                    }
                    List<OperationStep> steps = new ArrayList<>(planned.steps());
                    steps.add(
                            (int) steps.stream().takeWhile(step -> !step.irreversible()).count(),
                            OperationStep.of(
                                    COMMIT,
                                    "",
                                    "Check that the drop is still due",
                                    Duration.ofMinutes(2)));
                    return new PlanResult.Planned(steps, planned.claims(), planned.warnings());
                });
    }

    @Override
    public Map<String, StepAction> actions() {
        Map<String, StepAction> actions = new HashMap<>(destruction.actions());
        actions.put(COMMIT, commitStep(true).undoneBy(commitStep(false)));
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        return destruction.summary(operation);
    }

    /// Records the operation in the database's catalog, after which `db undrop` is refused.
    ///
    /// @param commits false to withdraw the record.
    private StepDefinition commitStep(boolean commits) {
        return StepDefinition.of(
                (operation, _) -> checkRecord(operation, commits),
                operation -> updateRecord(operation, commits));
    }

    private static String path(DurableOperation operation) {
        return "/v1/databases/" + operation.parameters().path("database").asString("");
    }

    private StepCheck checkRecord(DurableOperation operation, boolean commits) {
        JsonNode details =
                relay.send(
                        ClusterSteps.nameOf(operation),
                        HostedClusters.RelayedRequest.get(path(operation)));
        if (details.at("/drop/removal_operation").asString("").equals(operation.id()) != commits) {
            return StepCheck.execute("Updating the record of the database.");
        }
        return StepCheck.done(
                commits ? "The drop can no longer be canceled." : "The drop can be canceled.");
    }

    private void updateRecord(DurableOperation operation, boolean commits) {
        var _ =
                relay.send(
                        ClusterSteps.nameOf(operation),
                        HostedClusters.RelayedRequest.of(
                                "POST",
                                path(operation) + "/removal",
                                commits ? Map.of("operation", operation.id()) : Map.of(),
                                operation.actor()));
    }
}
