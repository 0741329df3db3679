package io.tamada.features.clusters.lifecycle;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.wal.Lsn;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceSlot;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.clusters.step.OperationLauncher;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepMove;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The operation `unfollow-cluster`. It waits for the WAL of a reachable source, and also works if
/// the source is lost.
public record UnfollowOperation(HostMachine host, LocalClusters local)
        implements ClusterOperationKind {

    public static final String KIND = "unfollow-cluster";

    private static final String HOLD = "hold-subscriptions";
    private static final String PROMOTE = "promote";
    private static final String DISABLE = "disable-subscriptions";
    private static final String ROTATE = "rotate-passwords";
    private static final String RELEASE = "release-slot";
    private static final String REVOKE = "revoke-logins";

    /// A server on which this parameter is 0 starts no subscription. A change requires a restart.
    private static final String WORKERS = "max_logical_replication_workers";

    /// The note with the earlier value of [#WORKERS], which is empty if there was none. The note is
    /// absent if the cluster has no subscription to hold back.
    private static final String PREVIOUS_WORKERS = "previous_workers";

    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(10);

    /// @param acceptLoss whether the follower is also promoted if it cannot catch up. The default
    ///     is true.
    public record UnfollowRequest(@Nullable String name, @Nullable Boolean acceptLoss) {}

    /// @param warnings what the promotion is expected to lose.
    public static PlanResult plan(UnfollowRequest request, List<String> warnings) {
        String problem = ClusterRequest.nameProblem(request.name());
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        return new PlanResult.Planned(
                List.of(
                        OperationStep.of(
                                HOLD, "", "Keep the subscriptions from starting", STEP_TIMEOUT),
                        OperationStep.of(
                                        PROMOTE,
                                        "",
                                        "Wait for the WAL of the source, and promote the leader",
                                        STEP_TIMEOUT)
                                .withIrreversible(true),
                        OperationStep.of(DISABLE, "", "Disable the subscriptions", STEP_TIMEOUT),
                        OperationStep.of(
                                ROTATE, "", "Replace the passwords of the source", STEP_TIMEOUT),
                        OperationStep.of(
                                RELEASE, "", "Remove the slot on the source", STEP_TIMEOUT),
                        OperationStep.of(
                                REVOKE,
                                "",
                                "Remove the logins of the attached applications from the source",
                                STEP_TIMEOUT)),
                ClusterSteps.claimsOn(request.name()),
                warnings);
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters,
                UnfollowRequest.class,
                request ->
                        plan(
                                request,
                                List.of(
                                        "The source continues to accept writes."
                                                + (acceptsLoss(request)
                                                        ? " If the follower cannot catch up with it, the commits that have not arrived are lost."
                                                        : ""))));
    }

    private static boolean acceptsLoss(UnfollowRequest request) {
        return !Boolean.FALSE.equals(request.acceptLoss());
    }

    @Override
    public Map<String, StepAction> actions() {
        Predicate<DurableOperation> hasNode =
                operation -> local.mayHaveNodeOf(ClusterSteps.nameOf(operation));
        return Map.of(
                HOLD,
                ClusterSteps.rule(hasNode, this::hold)
                        .undoneBy(ClusterSteps.rule(hasNode, this::restoreWorkers)),
                PROMOTE,
                ClusterSteps.rule(hasNode, this::promote),
                DISABLE,
                ClusterSteps.rule(hasNode, this::disableSubscriptions),
                ROTATE,
                ClusterSteps.rule(hasNode, this::rotate),
                RELEASE,
                ClusterSteps.rule(hasNode, this::release),
                REVOKE,
                ClusterSteps.rule(hasNode, this::revokeLogins));
    }

    @Override
    public String summary(DurableOperation operation) {
        return "The cluster %s is independent and writable."
                .formatted(ClusterSteps.nameOf(operation));
    }

    private NodeAccess node(DurableOperation operation) throws IOException {
        return host.node(ClusterSteps.nameOf(operation));
    }

    /// A subscription that started after the promotion would consume changes that are meant for the
    /// source. It cannot be disabled before, because the follower is read-only.
    private StepMove hold(DurableOperation operation) throws IOException {
        String name = ClusterSteps.nameOf(operation);
        DedicatedCluster cluster = host.inventory().find(name);
        if (cluster == null || cluster.followed() == null) {
            return StepMove.fail("There is no follower named %s.".formatted(name));
        }
        NodeAccess node = node(operation);
        ClusterConfig config = node.config();
        if (config.pause()) {
            return StepMove.fail(
                    "The cluster is paused. Run tamada cluster resume %s first.".formatted(name));
        } else if (operation.notes().containsKey(PREVIOUS_WORKERS)) {
            return setWorkers(node, "0", "No subscription can start.");
        } else if (!node.finds(
                node.leader(), "SELECT FROM pg_catalog.pg_subscription WHERE subenabled")) {
            return StepMove.of(StepCheck.skip("The cluster has no enabled subscription."));
        }
        String previous = config.postgres().parameters().getOrDefault(WORKERS, "");
        return StepMove.of(
                StepCheck.waiting("The cluster has subscriptions.")
                        .noting(Map.of(PREVIOUS_WORKERS, previous)));
    }

    private StepMove restoreWorkers(DurableOperation operation) throws IOException {
        String previous = operation.notes().get(PREVIOUS_WORKERS);
        return previous == null
                ? StepMove.done("No subscription is enabled.")
                : setWorkers(
                        node(operation),
                        previous,
                        "%s has its previous value again.".formatted(WORKERS));
    }

    /// Sets [#WORKERS], and restarts the servers that have to switch it on or off.
    ///
    /// @param value empty to remove the parameter.
    private StepMove setWorkers(NodeAccess node, String value, String result) throws IOException {
        if (!node.config().postgres().parameters().getOrDefault(WORKERS, "").equals(value)) {
            ObjectNode patch = ApiJson.MAPPER.createObjectNode();
            patch.putObject("postgresql")
                    .putObject("parameters")
                    .put(WORKERS, value.isEmpty() ? null : value);
            return StepMove.execute(
                    "Changing %s.".formatted(WORKERS), () -> node.patchConfig(patch));
        }
        return new OperationLauncher(host, node)
                .restartWhere(
                        "SELECT WHERE pg_catalog.current_setting('%s') %s '0'"
                                .formatted(WORKERS, value.equals("0") ? "<>" : "="),
                        result);
    }

    private StepMove promote(DurableOperation operation) throws IOException {
        NodeAccess node = node(operation);
        ClusterMember leader = node.leader();
        if (node.config().standbyCluster()) {
            FollowerLag lag = lag(ClusterSteps.nameOf(operation), node, leader);
            boolean acceptsLoss =
                    acceptsLoss(OperationParameters.of(operation, UnfollowRequest.class));
            return new StepMove(
                    lag.check(operation.notes(), acceptsLoss),
                    () -> {
                        node.promote(leader.name());
                        host.record(
                                EventKind.PROMOTION_FORCED,
                                "The follower %s was promoted. %s"
                                        .formatted(
                                                ClusterSteps.nameOf(operation),
                                                lag.verdict(operation.notes()).warning()),
                                operation.actor());
                    });
        }
        return StepMove.of(
                node.finds(leader, "SELECT WHERE NOT pg_catalog.pg_is_in_recovery()")
                        ? StepCheck.done("%s is the primary.".formatted(leader.name()))
                        : StepCheck.waiting(
                                "Waiting for %s to leave recovery.".formatted(leader.name())));
    }

    private FollowerLag lag(String name, NodeAccess node, ClusterMember leader) throws IOException {
        ClusterInventory inventory = host.inventory();
        DedicatedCluster cluster = inventory.find(name);
        String source = cluster == null ? null : cluster.followed();
        if (cluster == null || source == null) {
            throw new IOException("There is no follower named %s.".formatted(name));
        }
        var inspector = new ClusterInspector(host);
        FollowerLag lag =
                FollowerLag.of(
                        source,
                        inspector.find(inventory, source),
                        inspector.describe(cluster, false, false));
        JsonNode status = node.status(NodeAccess.addressOf(leader), "/patroni");
        return lag.withReceived(new Lsn(status.at("/xlog/received_location").asLong(0)));
    }

    private StepMove disableSubscriptions(DurableOperation operation) throws IOException {
        NodeAccess node = node(operation);
        ClusterMember primary = node.leader();
        if (!node.finds(
                primary,
                "SELECT FROM pg_catalog.pg_subscription WHERE subenabled OR subslotname IS NOT NULL")) {
            return restoreWorkers(operation);
        }
        return StepMove.execute(
                "Disabling the subscriptions.",
                () -> {
                    boolean _ =
                            node.finds(
                                    primary, DataCopyStep.DISABLE_SUBSCRIPTIONS + " RETURNING 1");
                });
    }

    /// A follower cannot rotate a password, so every successful rotation has come after the
    /// promotion.
    private StepMove rotate(DurableOperation operation) throws IOException {
        NodeAccess node = node(operation);
        Set<String> rotated =
                node.operations().stream()
                        .filter(it ->
                                it.kind().equals("rotate-password")
                                        && it.state().equals(OperationState.SUCCEEDED.label()))
                        .map(it -> it.parameters().path("account").asString(""))
                        .collect(Collectors.toSet());
        for (RotatedAccount account : RotatedAccount.values()) {
            if (!rotated.contains(account.label())) {
                return new OperationLauncher(host, node)
                        .run(
                                "Changing the %s password.".formatted(account.label()),
                                List.of("rotate", account.label()));
            }
        }
        return StepMove.done("The cluster has its own passwords.");
    }

    private StepMove release(DurableOperation operation) throws IOException {
        DedicatedCluster cluster = host.inventory().find(ClusterSteps.nameOf(operation));
        if (cluster == null) {
            return StepMove.fail("The record of the cluster is gone.");
        } else if (cluster.followed() == null) {
            return StepMove.of(
                    SourceSlot.checkRemoval(
                            host, cluster.slot(), "The cluster is no longer a follower."));
        }
        return StepMove.execute(
                "Releasing the slot.",
                () -> {
                    var _ = host.updateInventory(all -> all.unfollowing(cluster.id()));
                });
    }

    private StepMove revokeLogins(DurableOperation operation) throws IOException {
        DedicatedCluster cluster = host.inventory().find(ClusterSteps.nameOf(operation));
        ClusterOrigin origin = cluster == null ? null : cluster.origin();
        if (origin == null) {
            return StepMove.fail("The record of the cluster is gone.");
        }
        var attachments =
                new FollowerAttachments(host, origin.source(), ClusterSteps.nameOf(operation));
        return new StepMove(
                attachments.checkRevocation(
                        Objects.requireNonNull(operation.currentStep()).failures() > 1),
                () -> attachments.revoke(operation.actor()));
    }
}
