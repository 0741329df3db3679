package io.tamada.features.clusters;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.config.NewCluster;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.ClusterRequest.Placement;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationKind;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The operation `create-cluster`. It writes the cluster's record, from which the agents of the
/// chosen machines start the nodes.
final class CreateClusterOperation implements OperationKind {

    static final String KIND = "create-cluster";

    private static final String PLACE = "place";
    private static final String START = "start";
    private static final String WITHOUT_LIMITS = "without_limits";
    private static final int SECRET_BYTES = 24;

    private final HostMachine host;

    CreateClusterOperation(HostMachine host) {
        this.host = host;
    }

    static PlanResult plan(ClusterRequest request, ClusterView cluster) {
        String problem = request.problem(DedicatedSettings.of(cluster.config()));
        if (problem != null) {
            return new PlanResult.InvalidParameters(problem);
        }
        return new PlanResult.Planned(
                List.of(
                        OperationStep.of(
                                PLACE,
                                "",
                                "Choose the machines and the ports",
                                Duration.ofMinutes(1)),
                        OperationStep.of(START, "", "Start the nodes", Duration.ofMinutes(5))),
                Set.of(ClusterStep.lockOf(request.name())),
                List.of());
    }

    @Override
    public String name() {
        return KIND;
    }

    @Override
    public PlanResult plan(JsonNode parameters, ClusterView cluster) {
        return OperationParameters.plan(
                parameters, ClusterRequest.class, request -> plan(request, cluster));
    }

    @Override
    public Map<String, StepAction> actions() {
        return Map.of(PLACE, new PlacementStep(), START, new NodeStartStep());
    }

    @Override
    public String summary(DurableOperation operation) {
        String unlimited = operation.notes().getOrDefault(WITHOUT_LIMITS, "");
        return "The cluster %s is writable.%s"
                .formatted(
                        ClusterStep.nameOf(operation),
                        unlimited.isEmpty()
                                ? ""
                                : " The limits of its plan are not enforced on %s, where the package's systemd units do not run Tamada."
                                        .formatted(unlimited));
    }

    private final class PlacementStep extends ClusterStep {

        /// The record that would be stored, or why there is none.
        private record Proposal(@Nullable DedicatedCluster cluster, String refusal) {}

        @Override
        StepCheck inspect(DurableOperation operation) throws IOException {
            ClusterInventory inventory = host.registry().read();
            DedicatedCluster existing = inventory.find(nameOf(operation));
            if (existing != null && existing.id().equals(operation.id())) {
                return StepCheck.done(
                        "PostgreSQL %d will run on %s, with the ports %d to %d."
                                .formatted(
                                        existing.version(),
                                        String.join(", ", existing.nodes()),
                                        existing.port(),
                                        existing.ports().next().first() - 1));
            }
            Proposal proposal = propose(operation, inventory);
            return proposal.cluster() == null
                    ? StepCheck.fail(proposal.refusal())
                    : StepCheck.execute("Recording the cluster.");
        }

        private Proposal propose(DurableOperation operation, ClusterInventory inventory)
                throws IOException {
            ClusterRequest request = OperationParameters.of(operation, ClusterRequest.class);
            DedicatedSettings settings = DedicatedSettings.of(host.config());
            String name = nameOf(operation);
            ResourcePlan plan = request.planIn(settings);
            if (inventory.find(name) != null || name.equals(host.context().settings().scope())) {
                return new Proposal(null, "A cluster named %s already exists.".formatted(name));
            } else if (inventory.clusters().size() >= ClusterInventory.MAX_CLUSTERS) {
                return new Proposal(
                        null,
                        "A host can have at most %d clusters."
                                .formatted(ClusterInventory.MAX_CLUSTERS));
            } else if (plan == null) {
                return new Proposal(null, String.valueOf(request.problem(settings)));
            }
            PortBlock ports = settings.firstPorts();
            while (true) {
                while (inventory.reserves(ports)) {
                    ports = ports.next();
                }
                Map<String, HostReport> reports =
                        HostReport.collect(host, "?name=%s&port=%d".formatted(name, ports.first()));
                int hostVersion =
                        reports.values().stream().mapToInt(HostReport::hostVersion).max().orElse(0);
                switch (request.place(
                        inventory.leastLoadedFirst(machines()), reports, plan, hostVersion)) {
                    case Placement.Unplaceable(String reason) -> {
                        return new Proposal(null, reason);
                    }
                    case Placement.PlacedOn(int version, List<String> chosen) -> {
                        int free =
                                chosen.stream()
                                        .mapToInt(
                                                it ->
                                                        Objects.requireNonNull(reports.get(it))
                                                                .freePort())
                                        .max()
                                        .orElseThrow();
                        if (free == ports.first()) {
                            return new Proposal(
                                    new DedicatedCluster(
                                            name,
                                            operation.id(),
                                            /* created= */ false,
                                            version,
                                            plan,
                                            free,
                                            request.presetFor(chosen.size()),
                                            chosen.size(),
                                            chosen,
                                            List.of(),
                                            ""),
                                    "");
                        }
                        ports = new PortBlock(free);
                    }
                }
            }
        }

        private Set<String> machines() throws IOException {
            Set<String> machines = new HashSet<>(host.knownMachines());
            host.view().members().forEach(member -> machines.add(member.name().value()));
            return machines;
        }

        /// If another operation takes the ports first, nothing is stored, and the step is repeated.
        @Override
        void apply(DurableOperation operation) throws IOException, SecretStoreException {
            DedicatedCluster cluster = propose(operation, host.registry().read()).cluster();
            if (cluster == null) {
                return;
            }
            SecretStore store = SecretStores.ofAgent(host.context());
            String entry = DedicatedCluster.secretName(cluster.id());
            if (store.get(entry) == null) {
                store.put(entry, HexFormat.of().formatHex(SecretCipher.randomBytes(SECRET_BYTES)));
            }
            var _ = host.registry().update(inventory -> inventory.with(cluster));
        }

        @Override
        public StepAction undo() {
            return new RemovalStep(host, true);
        }
    }

    private final class NodeStartStep extends ClusterStep {

        @Override
        StepCheck inspect(DurableOperation operation) throws IOException {
            DedicatedCluster cluster = host.registry().read().find(nameOf(operation));
            if (cluster == null) {
                return StepCheck.fail("The record of the cluster is gone.");
            } else if (cluster.created()) {
                return StepCheck.done("All nodes are running.");
            }
            ClusterInfo info = new ClusterInspector(host).describe(cluster, false, true);
            Map<String, HostReport> reports = HostReport.collect(host, "");
            for (HostReport report : reports.values()) {
                String problem = report.problems().get(cluster.id());
                if (problem != null) {
                    return StepCheck.waiting(problem);
                }
            }
            String pending = pending(cluster, info.members());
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
        void apply(DurableOperation operation) throws IOException {
            host.registry().change(operation.id(), DedicatedCluster::asCreated);
            host.record(
                    EventKind.CLUSTER_CREATED,
                    "The cluster %s has been created.".formatted(nameOf(operation)),
                    operation.actor());
        }
    }

    /// Returns what a new cluster still lacks, or null if it is complete.
    private static @Nullable String pending(
            DedicatedCluster cluster, List<ClusterInfo.ClusterMemberInfo> members) {
        if (members.stream().noneMatch(ClusterInfo.ClusterMemberInfo::isPrimary)) {
            return "Waiting for the primary on %s.".formatted(cluster.nodes().getFirst());
        } else if (!ClusterInfo.stateOf(members).equals(ClusterInfo.RUNNING)) {
            return "Waiting for the standbys.";
        }
        boolean needsSynchronous =
                cluster.synchronous() != NewCluster.SyncPreset.OFF && members.size() > 1;
        return needsSynchronous
                        && members.stream()
                                .noneMatch(it -> String.valueOf(it.role()).endsWith("_standby"))
                ? "Waiting for a synchronous standby."
                : null;
    }
}
