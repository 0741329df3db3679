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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operation `create-dedicated-database`. It creates a cluster as `create-cluster` does, and
/// then a database in it. If the database cannot be created, the cluster is removed again.
public final class DedicatedDatabaseCreation implements ClusterOperationKind {

    private static final String CREATE = "create-database";
    private static final Pattern NAME = Pattern.compile("\\w[\\w-]{0,62}");

    /// @param name the name of the cluster.
    /// @param database the name of the database.
    record DedicatedDatabaseRequest(
            @Nullable String name,
            @Nullable Integer version,
            @Nullable String plan,
            @Nullable Integer nodes,
            @Nullable String database,
            @Nullable String owner,
            @Nullable List<String> extensions) {}

    private final ClusterRelay relay;
    private final OperationKind creation;

    public DedicatedDatabaseCreation(HostMachine host, OperationKind creation) {
        this.relay = new ClusterRelay(host);
        this.creation = creation;
    }

    @Override
    public String name() {
        return HostedClusters.CREATE_DATABASE;
    }

    /// Returns what is wrong with the name of a database, or null.
    static @Nullable String databaseProblem(@Nullable String database) {
        return database != null && NAME.matcher(database).matches()
                ? null
                : "database: found no valid name, expected up to 63 ASCII letters, digits, underscores and hyphens";
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters,
                DedicatedDatabaseRequest.class,
                request -> {
                    String problem = databaseProblem(request.database());
                    if (problem != null) {
                        return new PlanResult.InvalidParameters(problem);
                    }
                    ObjectNode forCluster = (ObjectNode) parameters.deepCopy();
                    PlanResult result =
                            creation.plan(
                                    forCluster.retain("name", "version", "plan", "nodes"), cluster);
                    if (!(result instanceof PlanResult.Planned planned)) {
                        return result;
                    }
                    List<OperationStep> steps = new ArrayList<>(planned.steps());
                    steps.add(
                            OperationStep.of(
                                    CREATE, "", "Create the database", Duration.ofMinutes(10)));
                    return new PlanResult.Planned(steps, planned.claims(), planned.warnings());
                });
    }

    @Override
    public Map<String, StepAction> actions() {
        Map<String, StepAction> actions = new HashMap<>(creation.actions());
        actions.put(
                CREATE,
                StepDefinition.of(
                        (operation, _) -> checkDatabase(operation), this::createDatabase));
        return actions;
    }

    @Override
    public String summary(DurableOperation operation) {
        return creation.summary(operation);
    }

    /// The cluster marks the database as dedicated last, after it has installed the extensions.
    private StepCheck checkDatabase(DurableOperation operation) {
        String database = operation.parameters().path("database").asString("");
        JsonNode list =
                relay.send(
                        ClusterSteps.nameOf(operation),
                        HostedClusters.RelayedRequest.get("/v1/databases"));
        return list.path("databases")
                        .valueStream()
                        .anyMatch(it ->
                                it.path("name").asString("").equals(database)
                                        && it.path("dedicated").asBoolean(false))
                ? StepCheck.done("The database %s is ready.".formatted(database))
                : StepCheck.execute("Creating the database %s.".formatted(database));
    }

    private void createDatabase(DurableOperation operation) {
        ObjectNode body = (ObjectNode) operation.parameters().deepCopy();
        body.set("name", body.path("database"));
        var _ =
                relay.send(
                        ClusterSteps.nameOf(operation),
                        new HostedClusters.RelayedRequest(
                                "POST",
                                "/v1/databases?dedicated=true",
                                body.retain("name", "owner", "extensions"),
                                operation.actor()));
    }
}
