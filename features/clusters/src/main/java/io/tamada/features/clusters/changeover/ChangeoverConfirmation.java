package io.tamada.features.clusters.changeover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.lifecycle.DestroyClusterOperation;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.shared.ChangeoverSettings;
import io.tamada.features.clusters.step.BorrowedStep;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepMove;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The operation `confirm-changeover`, which removes the replaced cluster. The host cluster cannot
/// be removed, so it loses its databases instead.
public final class ChangeoverConfirmation implements OperationKind {

    private static final String CHECK = "check";
    private static final String EMPTY = "empty-host";
    private static final String RELEASE = "release";
    private static final String MOVE_DECLARATIONS = "move-declarations";
    private static final String BACK_UP = "back-up";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    private final HostMachine host;
    private final LocalClusters local;

    public ChangeoverConfirmation(HostMachine host, LocalClusters local) {
        this.host = host;
        this.local = local;
    }

    @Override
    public String name() {
        return Changeover.CONFIRM;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(parameters, Changeover.ChangeoverEnding.class, this::plan);
    }

    private PlanResult plan(Changeover.ChangeoverEnding request) {
        String problem = request.problem();
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        CHECK,
                        "",
                        "Check that %s is no longer needed".formatted(request.replaced()),
                        STEP_TIMEOUT));
        steps.add(
                OperationStep.of(
                        MOVE_DECLARATIONS,
                        "",
                        "Copy the list of declared databases",
                        STEP_TIMEOUT));
        if (host.isHost(request.replaced())) {
            steps.add(
                    OperationStep.of(
                                    EMPTY,
                                    "",
                                    "Drop the databases of " + request.replaced(),
                                    STEP_TIMEOUT)
                            .withIrreversible(true));
        } else if (DestroyClusterOperation.plan(
                        new DestroyClusterOperation.DestroyRequest(
                                request.replaced(), /* noBackup= */ true))
                instanceof PlanResult.Planned removal) {
            steps.add(
                    OperationStep.of(
                            BACK_UP, "", "Take a final backup", HostMachine.COMMAND_TIMEOUT));
            steps.addAll(removal.steps());
        } else {
            return new PlanResult.InvalidParameters(
                    "replaced: found no cluster of this host, expected the name of one");
        }
        steps.add(OperationStep.of(RELEASE, "", "End the changeover", STEP_TIMEOUT));
        return new PlanResult.Planned(
                steps,
                Set.of(
                        ClusterSteps.lockOf(request.replaced()),
                        ClusterSteps.lockOf(request.replacement())),
                List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        Predicate<DurableOperation> hasReplacement =
                operation -> local.mayHaveNodeOf(request(operation).replacement());
        Predicate<DurableOperation> hasBoth =
                hasReplacement.and(operation -> local.mayHaveNodeOf(request(operation).replaced()));
        Map<String, StepAction> actions = new HashMap<>();
        new DestroyClusterOperation(host, local)
                .actions()
                .forEach(
                        (name, action) ->
                                actions.put(
                                        name,
                                        new BorrowedStep(
                                                action,
                                                operation ->
                                                        new DestroyClusterOperation.DestroyRequest(
                                                                request(operation).replaced(),
                                                                /* noBackup= */ false))));
        actions.put(CHECK, ClusterSteps.rule(hasBoth, this::check));
        actions.put(MOVE_DECLARATIONS, ClusterSteps.rule(hasBoth, this::moveDeclarations));
        actions.put(BACK_UP, ClusterSteps.rule(hasBoth, this::backUp));
        actions.put(EMPTY, ClusterSteps.rule(hasBoth, this::emptyHost));
        actions.put(RELEASE, ClusterSteps.rule(hasReplacement, this::release));
        return actions;
    }

    @Override
    public Duration checkInterval(OperationStep step) {
        return ClusterSteps.checkInterval(step);
    }

    @Override
    public String summary(DurableOperation operation) {
        String replaced = request(operation).replaced();
        return (host.isHost(replaced)
                        ? "The cluster %s has no databases, and remains the host of the other clusters."
                        : "The cluster %s no longer exists.")
                .formatted(replaced);
    }

    private static Changeover.ChangeoverEnding request(DurableOperation operation) {
        return OperationParameters.of(operation, Changeover.ChangeoverEnding.class);
    }

    private StepMove check(DurableOperation operation) throws IOException, SqlFailure {
        Changeover.ChangeoverEnding request = request(operation);
        if (!host.hasCluster(request.replacement())) {
            return StepMove.fail(
                    "The cluster %s no longer exists. Run tamada upgrade rollback."
                            .formatted(request.replacement()));
        }
        var replacement = ChangeoverCluster.of(host, request.replacement());
        ChangeoverSettings settings = replacement.settings();
        if (!request.replaced().equals(settings.source()) || settings.target() != null) {
            return StepMove.fail(
                    "The cluster %s has not replaced %s, or the changeover is not complete."
                            .formatted(request.replacement(), request.replaced()));
        } else if (!host.hasCluster(request.replaced())) {
            return StepMove.done("The cluster has been destroyed already.");
        }
        var replaced = ChangeoverCluster.of(host, request.replaced());
        if (!replaced.settings().isReplaced()
                || !request.replacement().equals(replaced.settings().target())) {
            return StepMove.fail("The cluster %s is in service.".formatted(replaced.name()));
        }
        String objection = request.force() ? null : objection(replaced, replacement);
        return objection == null
                ? StepMove.done("The cluster %s has its databases.".formatted(replacement.name()))
                : StepMove.fail(objection + " To continue anyway, use --skip-checks.");
    }

    private static boolean hasOwnArchive(ChangeoverCluster cluster) throws IOException, SqlFailure {
        try (SqlSession primary = cluster.connect()) {
            return SettingsLeftBehind.hasOwnArchive(primary);
        }
    }

    private @Nullable String objection(ChangeoverCluster replaced, ChangeoverCluster replacement)
            throws IOException, SqlFailure {
        if (replacement.node().members().stream().noneMatch(it -> it.role().equals("leader"))) {
            return "The cluster %s has no primary.".formatted(replacement.name());
        } else if (host.backups().repositoryOf(replaced.node().config()) != null
                && replacement.node().get("/v1/backups").path("backups").isEmpty()) {
            return "The cluster %1$s has no backup yet; see tamada cluster info %1$s."
                    .formatted(replacement.name());
        }
        if (replaced.node().members().stream().anyMatch(it -> it.role().equals("leader"))
                && hasOwnArchive(replaced)
                && !hasOwnArchive(replacement)
                && host.backups().repositoryOf(replacement.node().config()) == null) {
            return "The cluster %s archives its WAL with a command of yours, but %s discards its WAL. Give it an archive of its own, and take a base backup."
                    .formatted(replaced.name(), replacement.name());
        }
        for (ClusterMember member : replaced.node().members()) {
            for (String pooler : List.of("/pooler", "/pooler/read-only")) {
                JsonNode status =
                        ApiJson.parse(
                                replaced.node()
                                        .api()
                                        .get(NodeAccess.addressOf(member), pooler)
                                        .text());
                for (Map.Entry<String, JsonNode> database : status.path("databases").properties()) {
                    if (database.getValue().path("pools_client_active").asLong() > 0) {
                        return "Clients still reach the database %s through a pooler of %s on %s. Restart them with the variables of tamada db env."
                                .formatted(database.getKey(), replaced.name(), member.name());
                    }
                }
            }
        }
        return null;
    }

    private static JsonNode declarations(ChangeoverCluster cluster) throws IOException {
        return cluster.node().get("/config").at("/tamada/databases");
    }

    private StepMove moveDeclarations(DurableOperation operation) throws IOException {
        Changeover.ChangeoverEnding request = request(operation);
        var replacement = ChangeoverCluster.of(host, request.replacement());
        if (!host.hasCluster(request.replaced()) || !declarations(replacement).isEmpty()) {
            return StepMove.done("The cluster %s has its own list.".formatted(replacement.name()));
        }
        JsonNode declared = declarations(ChangeoverCluster.of(host, request.replaced()));
        ObjectNode patch = ApiJson.MAPPER.createObjectNode();
        patch.putObject("tamada").set("databases", declared);
        return declared.isEmpty()
                ? StepMove.of(StepCheck.skip("No database is declared."))
                : StepMove.execute(
                        "Copying tamada.databases.", () -> replacement.node().patchConfig(patch));
    }

    /// Unlike `tamada cluster destroy`, this needs no repository, because the data lives on.
    private StepMove backUp(DurableOperation operation) throws Exception {
        String name = request(operation).replaced();
        if (!host.hasCluster(name)
                || host.backups().repositoryOf(host.node(name).config()) == null) {
            return StepMove.of(StepCheck.skip("The cluster has no backup repository."));
        }
        StepAction backup = Objects.requireNonNull(actions().get(DestroyClusterOperation.BACK_UP));
        OperationStep step = Objects.requireNonNull(operation.currentStep());
        return new StepMove(backup.check(operation, step), () -> backup.execute(operation, step));
    }

    /// The settings are removed last, because they keep `tamada db` from creating databases here.
    private StepMove emptyHost(DurableOperation operation) throws IOException {
        Changeover.ChangeoverEnding request = request(operation);
        var replaced = ChangeoverCluster.of(host, request.replaced());
        if (replaced.settings().target() == null) {
            return StepMove.done("The databases are gone.");
        }
        return StepMove.execute(
                "Dropping the databases.",
                () -> {
                    try (SqlSession session =
                            replaced.connect(
                                    replaced.node().leader(),
                                    ChangeoverCluster.MAIN_DATABASE,
                                    STEP_TIMEOUT)) {
                        for (String database : ChangeoverCluster.databases(session)) {
                            if (!database.equals(ChangeoverCluster.MAIN_DATABASE)) {
                                session.execute(
                                        "ALTER DATABASE %s IS_TEMPLATE false"
                                                .formatted(SqlSession.identifier(database)));
                                session.execute(
                                        "DROP DATABASE %s WITH (FORCE)"
                                                .formatted(SqlSession.identifier(database)));
                            }
                        }
                        replaced.transferCatalog(
                                host, replaced.name(), request.replacement(), /* forget= */ true);
                        // The tables in postgres remain, and no application may use them by
                        // mistake.
                        LoginLock.openForSuperusers(session);
                    }
                    ObjectNode patch = ChangeoverParameters.release(replaced.node().config());
                    patch.withObjectProperty("tamada").putNull("databases");
                    replaced.node().patchConfig(patch);
                });
    }

    private StepMove release(DurableOperation operation) throws IOException {
        var replacement = ChangeoverCluster.of(host, request(operation).replacement());
        return replacement.settings().source() == null
                ? StepMove.done("The cluster %s is independent.".formatted(replacement.name()))
                : StepMove.execute(
                        "Changing the dynamic configuration.",
                        () ->
                                replacement
                                        .node()
                                        .patchConfig(ChangeoverCluster.patch(null, null, null)));
    }
}
