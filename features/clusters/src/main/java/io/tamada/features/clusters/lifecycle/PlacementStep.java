package io.tamada.features.clusters.lifecycle;

import io.tamada.command.PortBlock;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.secret.SecretCipher;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.HostReport;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.lifecycle.ClusterRequest.Placement;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.features.clusters.shared.ResourcePlan;
import io.tamada.features.clusters.step.ClusterSteps;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.node.LastKnownConfig;
import io.tamada.rest.document.ClusterMember;
import java.io.IOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses the machines and the ports of a new cluster, and stores its secret and its record.
record PlacementStep(CreationKind kind, HostMachine host, LocalClusters local)
        implements StepAction {

    private static final int SECRET_BYTES = 24;

    /// The record that would be stored, or why there is none.
    private record Proposal(@Nullable DedicatedCluster cluster, String refusal) {}

    private static ClusterRequest requestOf(DurableOperation operation) {
        return OperationParameters.of(operation, ClusterRequest.class);
    }

    /// Only a node of the source can read its settings.
    @Override
    public boolean canRunHere(DurableOperation operation, OperationStep step) {
        String source = requestOf(operation).originName();
        return source == null || local.mayHaveNodeOf(source);
    }

    @Override
    public StepCheck check(DurableOperation operation, OperationStep step) throws IOException {
        ClusterInventory inventory = host.inventory();
        DedicatedCluster existing = inventory.find(ClusterSteps.nameOf(operation));
        if (existing != null && existing.id().equals(operation.id())) {
            return StepCheck.done(
                            "PostgreSQL %d will run on %s, with the ports %d to %d."
                                    .formatted(
                                            existing.version(),
                                            String.join(", ", existing.nodes()),
                                            existing.port(),
                                            existing.ports().next().first() - 1))
                    .noting(Map.of(DataCopyStep.FIRST_MACHINE, existing.nodes().getFirst()));
        }
        Proposal proposal = propose(operation, inventory);
        if (proposal.cluster() == null) {
            return StepCheck.fail(proposal.refusal());
        }
        ClusterRequest request = requestOf(operation);
        String source = request.originName();
        String conflict =
                source == null
                        ? null
                        : SourceClaims.conflict(host.node(source), kind.claimsOnSource(request));
        return conflict == null
                ? StepCheck.execute("Recording the cluster.")
                : StepCheck.fail(conflict);
    }

    private Proposal propose(DurableOperation operation, ClusterInventory inventory)
            throws IOException {
        ClusterRequest request = requestOf(operation);
        DedicatedSettings settings = DedicatedSettings.of(host.config());
        String name = ClusterSteps.nameOf(operation);
        ResourcePlan plan = request.planIn(settings);
        if (inventory.find(name) != null || host.isHost(name)) {
            return new Proposal(null, "A cluster named %s already exists.".formatted(name));
        } else if (inventory.clusters().size() >= ClusterInventory.MAX_CLUSTERS) {
            return new Proposal(
                    null,
                    "A host can have at most %d clusters."
                            .formatted(ClusterInventory.MAX_CLUSTERS));
        } else if (plan == null) {
            return new Proposal(null, String.valueOf(request.problem(settings)));
        }
        String source = request.originName();
        String obstacle = source == null ? null : obstacle(request, source, inventory);
        if (obstacle != null) {
            return new Proposal(null, obstacle);
        }
        // The cluster begins on one of its source's machines, and a copy also has its version.
        DedicatedCluster anchor = source == null ? null : inventory.find(source);
        DedicatedCluster copied = kind.origin.copiesData() ? anchor : null;
        List<String> preferred = inventory.leastLoadedFirst(machines());
        PortBlock ports = settings.firstPorts();
        while (true) {
            while (inventory.reserves(ports)) {
                ports = ports.next();
            }
            Map<String, HostReport> reports =
                    HostReport.collect(host, "?name=%s&port=%d".formatted(name, ports.first()));
            if (source != null
                    && reports.values().stream()
                            .anyMatch(it -> it.format() < ClusterInventory.FORMAT)) {
                return new Proposal(
                        null,
                        "A machine runs a release of Tamada that cannot copy clusters. Upgrade all machines first.");
            }
            int usualVersion =
                    copied != null
                            ? copied.version()
                            : reports.values().stream()
                                    .mapToInt(HostReport::hostVersion)
                                    .max()
                                    .orElse(0);
            Integer requested = request.version();
            if (kind.origin.copiesData() && requested != null && requested != usualVersion) {
                return new Proposal(
                        null,
                        "A copy must have the version of its source, which is PostgreSQL %d."
                                .formatted(usualVersion));
            }
            List<String> machines =
                    anchor == null
                            ? preferred
                            : beginningWithOneOf(anchor.nodes(), preferred, reports);
            switch (request.place(machines, reports, plan, usualVersion)) {
                case Placement.Unplaceable(String reason) -> {
                    return new Proposal(null, reason);
                }
                case Placement.PlacedOn(int version, List<String> chosen) -> {
                    if (anchor != null && !anchor.nodes().contains(chosen.getFirst())) {
                        return new Proposal(
                                null,
                                "The first node needs one of the machines of %s, but none of them can run it."
                                        .formatted(source));
                    }
                    int free =
                            chosen.stream()
                                    .mapToInt(it ->
                                            Objects.requireNonNull(reports.get(it)).freePort())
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
                                        request.preset(),
                                        chosen.size(),
                                        chosen,
                                        List.of(),
                                        "",
                                        null,
                                        source == null ? null : origin(source)),
                                "");
                    }
                    ports = new PortBlock(free);
                }
            }
        }
    }

    private static List<String> beginningWithOneOf(
            List<String> wanted, List<String> machines, Map<String, HostReport> reports) {
        Stream<String> first =
                machines.stream()
                        .filter(it ->
                                wanted.contains(it)
                                        && reports.containsKey(it)
                                        && reports.get(it).obstacle() == null)
                        .limit(1);
        return Stream.concat(first, machines.stream()).distinct().toList();
    }

    /// Returns why the cluster cannot be the source, or null.
    private @Nullable String obstacle(
            ClusterRequest request, String source, ClusterInventory inventory) throws IOException {
        DedicatedCluster dedicated = inventory.find(source);
        if (!host.isHost(source) && (dedicated == null || !dedicated.created())) {
            return "There is no complete cluster named %s. Run tamada cluster list."
                    .formatted(ClusterRequest.quoted(source));
        }
        NodeAccess node = host.node(source);
        ClusterConfig config = LastKnownConfig.of(node.agent());
        if (kind.origin.copiesData()) {
            if (ChangeoverSettings.of(config).target() != null) {
                return "%s takes part in a changeover.".formatted(source);
            } else if (config.standbyCluster()) {
                return "%s follows another cluster. Use that one as the source.".formatted(source);
            } else if (DataCopyStep.hasTablespaces(node.agent().postgresql().dataDirectory())) {
                return "%s has tablespaces, and a copy on the same machines would write to their directories."
                        .formatted(source);
            } else if (request.at() != null && host.backups().repositoryOf(config) == null) {
                return "%s has no backup repository. To copy its present state, omit --at."
                        .formatted(source);
            }
        }
        if (kind == CreationKind.FOLLOW) {
            if (!config.postgres().useSlots()) {
                return "A follower needs a replication slot, but postgresql.use_slots is off in %s."
                        .formatted(source);
            } else if (node.members().stream()
                            .map(ClusterMember::port)
                            .filter(Objects::nonNull)
                            .distinct()
                            .count()
                    > 1) {
                return "The members of %s have different ports, and a follower can use only one port."
                        .formatted(source);
            }
        }
        return kind == CreationKind.FORK ? null : SourceIdentity.obstacle(node.agent());
    }

    private ClusterOrigin origin(String source) throws IOException {
        return new ClusterOrigin(
                kind.origin,
                source,
                kind == CreationKind.FORK ? null : identityOf(source).shared(),
                /* awaitsData= */ kind.origin.copiesData());
    }

    private SourceIdentity identityOf(String source) throws IOException {
        return SourceIdentity.of(host.node(source).agent(), host.context().settings());
    }

    private Set<String> machines() throws IOException {
        Set<String> machines = new HashSet<>(host.knownMachines());
        host.view().members().forEach(member -> machines.add(member.name().value()));
        return machines;
    }

    /// If another operation takes the ports first, nothing is stored, and the step is repeated.
    @Override
    public void execute(DurableOperation operation, OperationStep step)
            throws IOException, SecretStoreException {
        DedicatedCluster cluster = propose(operation, host.inventory()).cluster();
        if (cluster == null) {
            return;
        }
        SecretStore store = SecretStores.ofAgent(host.context());
        String entry = DedicatedCluster.secretName(cluster.id());
        ClusterOrigin origin = cluster.origin();
        if (origin != null && origin.identity() != null) {
            identityOf(origin.source()).store(store, cluster.id());
        } else if (store.get(entry) == null) {
            store.put(entry, HexFormat.of().formatHex(SecretCipher.randomBytes(SECRET_BYTES)));
        }
        var _ = host.updateInventory(inventory -> inventory.with(cluster));
    }

    @Override
    public StepAction undo() {
        return new RemovalStep(host, true);
    }
}
