package io.tamada.features.clusters.changeover;

import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.lifecycle.DestroyClusterOperation;
import io.tamada.features.clusters.lifecycle.LocalClusters;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.features.clusters.step.BorrowedStep;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operation `confirm-changeover`, which removes the replaced cluster. The host cluster cannot
/// be removed, so it loses its databases instead.
public final class ChangeoverConfirmation implements ClusterOperationKind {

    private static final String CHECK = "check";
    private static final String EMPTY = "empty-host";
    private static final String RELEASE = "release";
    private static final String MOVE_DECLARATIONS = "move-declarations";
    private static final String BACK_UP = "back-up";

    /// The note with the hash code of the list of declared databases that was copied.
    private static final String COPIED_DECLARATIONS = "copied_declarations";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(30);

    /// The statements that a confirmation runs on the primary of a cluster.
    static class ConfirmationSql {

        boolean hasOwnArchive(ChangeoverCluster cluster) throws IOException, SqlFailure {
            try (SqlSession primary = cluster.connect()) {
                return SettingsLeftBehind.hasOwnArchive(primary);
            }
        }

        List<String> databases(ChangeoverCluster cluster) throws IOException, SqlFailure {
            try (SqlSession primary = cluster.connect()) {
                return ChangeoverCluster.databases(primary);
            }
        }

        void drop(ChangeoverCluster cluster, String database) throws IOException, SqlFailure {
            String name = SqlSession.identifier(database);
            try (SqlSession primary =
                    cluster.connect(ChangeoverCluster.MAIN_DATABASE, STEP_TIMEOUT)) {
                primary.execute("ALTER DATABASE %s IS_TEMPLATE false".formatted(name));
                primary.execute("DROP DATABASE %s WITH (FORCE)".formatted(name));
            }
        }

        boolean isLocked(ChangeoverCluster cluster) throws IOException, SqlFailure {
            try (SqlSession primary = cluster.connect()) {
                return LoginLock.find(primary) != null;
            }
        }

        void openForSuperusers(ChangeoverCluster cluster) throws IOException, SqlFailure {
            try (SqlSession primary =
                    cluster.connect(ChangeoverCluster.MAIN_DATABASE, STEP_TIMEOUT)) {
                LoginLock.openForSuperusers(primary);
            }
        }
    }

    private final HostMachine host;
    private final LocalClusters local;
    private final ConfirmationSql sql;

    public ChangeoverConfirmation(HostMachine host, LocalClusters local) {
        this(host, local, new ConfirmationSql());
    }

    ChangeoverConfirmation(HostMachine host, LocalClusters local, ConfirmationSql sql) {
        this.host = host;
        this.local = local;
        this.sql = sql;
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
                steps, ClusterSteps.claimsOn(request.replaced(), request.replacement()), List.of());
    }

    @Override
    public Map<String, StepAction> actions() {
        Predicate<DurableOperation> hasReplacement =
                operation -> local.mayHaveNodeOf(request(operation).replacement());
        Predicate<DurableOperation> hasBoth =
                hasReplacement.and(operation -> local.mayHaveNodeOf(request(operation).replaced()));
        Map<String, StepAction> actions =
                BorrowedStep.allOf(
                        new DestroyClusterOperation(host, local).actions(),
                        operation ->
                                new DestroyClusterOperation.DestroyRequest(
                                        request(operation).replaced(), /* noBackup= */ false));
        actions.put(CHECK, ClusterSteps.rule(hasBoth, this::check));
        actions.put(
                MOVE_DECLARATIONS,
                ClusterSteps.rule(hasBoth, this::moveDeclarations)
                        .undoneBy(ClusterSteps.rule(hasReplacement, this::removeDeclarations)));
        actions.put(BACK_UP, ClusterSteps.rule(hasBoth, this::backUp));
        actions.put(EMPTY, ClusterSteps.rule(hasBoth, this::emptyHost));
        actions.put(RELEASE, ClusterSteps.rule(hasReplacement, this::release));
        return actions;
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
                && sql.hasOwnArchive(replaced)
                && !sql.hasOwnArchive(replacement)
                && host.backups().repositoryOf(replacement.node().config()) == null) {
            return "The cluster %s archives its WAL with a command of yours, but %s discards its WAL. Give it an archive of its own, and take a base backup."
                    .formatted(replaced.name(), replacement.name());
        }
        for (ClusterMember member : replaced.node().members()) {
            for (String pooler : List.of("/pooler", "/pooler/read-only")) {
                JsonNode status = replaced.node().status(NodeAccess.addressOf(member), pooler);
                for (Map.Entry<String, JsonNode> database : status.path("databases").properties()) {
                    if (database.getValue().path("pools_client_active").asLong(0) > 0) {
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
                : new StepMove(
                        StepCheck.execute("Copying tamada.databases.")
                                .noting(Map.of(COPIED_DECLARATIONS, hashOf(declared))),
                        () -> replacement.node().patchConfig(patch));
    }

    private static String hashOf(JsonNode declared) {
        return Integer.toHexString(declared.hashCode());
    }

    /// Removes the copied list, unless somebody has changed it. This drops no database.
    private StepMove removeDeclarations(DurableOperation operation) throws IOException {
        var replacement = ChangeoverCluster.of(host, request(operation).replacement());
        ObjectNode patch = ApiJson.MAPPER.createObjectNode();
        patch.putObject("tamada").putNull("databases");
        return hashOf(declarations(replacement)).equals(operation.notes().get(COPIED_DECLARATIONS))
                ? StepMove.execute(
                        "Removing tamada.databases.", () -> replacement.node().patchConfig(patch))
                : StepMove.done("The cluster %s has no copied list.".formatted(replacement.name()));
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

    /// The settings are removed after the databases, because they keep `tamada db` from creating
    /// databases here. The lock is removed last, because [ChangeoverUpkeep] would restore it.
    private StepMove emptyHost(DurableOperation operation) throws IOException, SqlFailure {
        Changeover.ChangeoverEnding request = request(operation);
        var replaced = ChangeoverCluster.of(host, request.replaced());
        if (replaced.settings().target() == null) {
            // The tables in postgres remain, and no application may use them by mistake.
            return sql.isLocked(replaced)
                    ? StepMove.execute(
                            "Letting the superusers log in.", () -> sql.openForSuperusers(replaced))
                    : StepMove.done("The databases are gone.");
        }
        return StepMove.execute(
                "Dropping the databases.",
                () -> {
                    for (String database : sql.databases(replaced)) {
                        if (!database.equals(ChangeoverCluster.MAIN_DATABASE)) {
                            sql.drop(replaced, database);
                        }
                    }
                    replaced.transferCatalog(
                            host, replaced.name(), request.replacement(), /* forget= */ true);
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
