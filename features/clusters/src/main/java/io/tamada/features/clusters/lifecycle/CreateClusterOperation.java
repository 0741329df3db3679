package io.tamada.features.clusters.lifecycle;

import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.step.ClusterOperationKind;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.platform.dependency.ClusterResource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The operations that [CreationKind] lists. Each writes the cluster's record, from which the
/// agents of the chosen machines start the nodes.
public record CreateClusterOperation(CreationKind kind, HostMachine host, LocalClusters local)
        implements ClusterOperationKind {

    public static final String KIND = "create-cluster";

    private static final String PLACE = "place";
    private static final String RESERVE = "reserve-slot";
    private static final String COPY = "copy";
    private static final String START = ClusterSteps.START_NODES;
    private static final String WITHOUT_LIMITS = "without_limits";

    /// Plans the operation `create-cluster`.
    public static PlanResult plan(ClusterRequest request, ClusterView cluster) {
        return plan(CreationKind.CREATE, request, cluster, /* copiesHost= */ false);
    }

    /// @param copiesHost whether the source of the request is the host cluster.
    public static PlanResult plan(
            CreationKind kind, ClusterRequest request, ClusterView cluster, boolean copiesHost) {
        String problem = request.problem(DedicatedSettings.of(cluster.config()));
        problem = problem == null ? request.sourceProblem(kind) : problem;
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        List<OperationStep> steps = new ArrayList<>();
        steps.add(
                OperationStep.of(
                        PLACE, "", "Choose the machines and the ports", Duration.ofMinutes(1)));
        if (kind == CreationKind.FOLLOW) {
            steps.add(
                    OperationStep.of(
                            RESERVE,
                            "",
                            "Create a replication slot on the source",
                            Duration.ofMinutes(2)));
        }
        if (kind.origin.copiesData()) {
            steps.add(
                    OperationStep.of(
                            COPY,
                            "",
                            request.at() == null
                                    ? "Copy the data of the source"
                                    : "Restore the backups of the source",
                            HostMachine.COMMAND_TIMEOUT));
        }
        // The standbys of a copy have to copy its data too.
        steps.add(
                OperationStep.of(
                        START,
                        "",
                        kind == CreationKind.FORK
                                ? "Start the nodes, and replace the logins of the databases"
                                : "Start the nodes",
                        kind.origin.copiesData()
                                ? HostMachine.COMMAND_TIMEOUT
                                : Duration.ofMinutes(30)));
        return new PlanResult.Planned(steps, claims(kind, request, cluster, copiesHost), List.of());
    }

    /// The nodes may be placed on any machine, so none may be removed. A follower of the host would
    /// be left behind by its changeover.
    private static ResourceClaims claims(
            CreationKind kind, ClusterRequest request, ClusterView cluster, boolean copiesHost) {
        ResourceClaims claims =
                ClusterSteps.claimsOn(request.name())
                        .needing(
                                cluster.members().stream()
                                        .map(it -> ClusterResource.member(it.name().value()))
                                        .toArray(ClusterResource[]::new));
        return copiesHost && kind == CreationKind.FOLLOW
                ? claims.needing(ClusterResource.DATABASES)
                : claims;
    }

    @Override
    public String name() {
        return kind.operation;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters,
                ClusterRequest.class,
                request ->
                        plan(
                                kind,
                                request,
                                cluster,
                                host.isHost(Objects.requireNonNullElse(request.source(), ""))));
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(
                PLACE,
                new PlacementStep(kind, host, local),
                RESERVE,
                ClusterSteps.undoneByEarlierSteps(new SlotReservationStep(host, local)),
                COPY,
                ClusterSteps.undoneByEarlierSteps(new DataCopyStep(kind, host)),
                START,
                ClusterSteps.undoneByEarlierSteps(new NodeStartStep()));
    }

    @Override
    public String summary(DurableOperation operation) {
        String unlimited = operation.notes().getOrDefault(WITHOUT_LIMITS, "");
        return "The cluster %s %s.%s"
                .formatted(
                        ClusterSteps.nameOf(operation),
                        kind == CreationKind.FOLLOW
                                ? "follows " + operation.parameters().path("source").asString("")
                                : "is writable",
                        unlimited.isEmpty()
                                ? ""
                                : " The limits of its plan are not enforced on %s, where the package's systemd units do not run Tamada."
                                        .formatted(unlimited));
    }

    private final class NodeStartStep implements StepAction {

        @Override
        public boolean canRunHere(DurableOperation operation, OperationStep step) {
            return kind != CreationKind.FORK || local.mayHaveNodeOf(ClusterSteps.nameOf(operation));
        }

        @Override
        public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
            DedicatedCluster cluster = host.inventory().find(ClusterSteps.nameOf(operation));
            if (cluster == null) {
                return StepCheck.fail("The record of the cluster is gone.");
            } else if (cluster.created()) {
                return StepCheck.done("All nodes are running.");
            }
            ClusterInfo info = new ClusterInspector(host).describe(cluster, false, true);
            String pending = pending(cluster, info.members());
            if (pending != null && info.members().stream().allMatch(it -> it.role() != null)) {
                return StepCheck.waiting(pending);
            }
            // The request also makes each machine start its node now.
            Map<String, HostReport> reports = HostReport.collect(host, "");
            for (HostReport report : reports.values()) {
                String problem = report.problems().get(cluster.id());
                if (problem != null) {
                    return StepCheck.waiting(problem);
                }
            }
            if (pending != null) {
                return StepCheck.waiting(pending);
            }
            List<String> unlimited =
                    reports.entrySet().stream()
                            .filter(it -> !it.getValue().enforcesLimits())
                            .map(Map.Entry::getKey)
                            .filter(it -> cluster.nodes().contains(it))
                            .toList();
            return StepCheck.execute("Recording the cluster as created.")
                    .noting(Map.of(WITHOUT_LIMITS, String.join(", ", unlimited)));
        }

        @Override
        public void execute(DurableOperation operation, OperationStep step) throws IOException {
            if (kind == CreationKind.FORK) {
                ForkLogins.replace(host.node(ClusterSteps.nameOf(operation)));
            }
            host.updateCluster(operation.id(), DedicatedCluster::asCreated);
            String source = operation.parameters().path("source").asString("");
            host.record(
                    EventKind.CLUSTER_CREATED,
                    "The cluster %s has been created%s."
                            .formatted(
                                    ClusterSteps.nameOf(operation),
                                    switch (kind) {
                                        case CREATE -> "";
                                        case FOLLOW -> " as a follower of " + source;
                                        case FORK -> " as a fork of " + source;
                                    }),
                    operation.actor());
        }
    }

    /// Returns what a new cluster still lacks, or null if it is complete.
    private static @Nullable String pending(
            DedicatedCluster cluster, List<ClusterInfo.ClusterMemberInfo> members) {
        if (members.stream().noneMatch(ClusterInfo.ClusterMemberInfo::isLeader)) {
            return "Waiting for the %s on %s."
                    .formatted(
                            cluster.followed() == null ? "primary" : "leader",
                            cluster.nodes().getFirst());
        } else if (!ClusterInfo.stateOf(members).equals(ClusterInfo.RUNNING)) {
            return cluster.followed() == null
                    ? "Waiting for the standbys."
                    : "Waiting for all nodes to stream.";
        }
        boolean needsSynchronous =
                cluster.synchronous() != NewCluster.SyncPreset.OFF
                        && members.size() > 1
                        && cluster.followed() == null;
        return needsSynchronous
                        && members.stream()
                                .noneMatch(it -> String.valueOf(it.role()).endsWith("_standby"))
                ? "Waiting for a synchronous standby."
                : null;
    }
}
