package io.tamada.features.topology.api;

import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.topology.change.ChangeHistory;
import io.tamada.features.topology.plan.Checkpoint;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.NodeReport;
import io.tamada.features.topology.plan.SettingsEdit;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.platform.settings.ClusterSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The topology of the cluster.
///
/// @param stage 0 for one server, 1 with pooling, 2 with read replicas, and 3 with at least three
///     nodes and automatic failover.
/// @param endpoint the address of the primary; absent if there is none.
/// @param provisioner whether a node has a provisioner.
/// @param operation the active or the latest change of the topology.
/// @param awaitedNode the node that the operation waits for the operator to start.
/// @param checkpoint present while the latest expansion can be rolled back.
public record TopologyDocument(
        int stage,
        @Nullable String endpoint,
        PoolingLayer pooling,
        RoutingLayer routing,
        ReplicaLayer replicas,
        ConsensusLayer ha,
        boolean provisioner,
        @Nullable OperationDocument operation,
        @Nullable String awaitedNode,
        @Nullable CheckpointDocument checkpoint) {

    public static final String PATH = "/v1/topology";

    /// @param endpoint the read-write pooler of the leader's node. Every node has one.
    /// @param removeAt the end of the grace period after a shrink.
    public record PoolingLayer(
            boolean enabled, String type, @Nullable String endpoint, @Nullable Instant removeAt) {}

    /// @param replicas the number of running HAProxy processes.
    /// @param nodes the nodes on which HAProxy is running. The single endpoints are those of the
    ///     first.
    /// @param rwEndpoints the read-write endpoints of all these nodes.
    /// @param roEndpoints their read-only endpoints.
    /// @param pooledEndpoints their endpoints that lead to the read-write poolers. The next port of
    ///     each leads to the read-only poolers.
    public record RoutingLayer(
            boolean enabled,
            String type,
            int replicas,
            List<String> nodes,
            String loadBalancing,
            @Nullable String rwEndpoint,
            @Nullable String roEndpoint,
            @Nullable String statsEndpoint,
            List<String> rwEndpoints,
            List<String> roEndpoints,
            @Nullable List<String> pooledEndpoints) {}

    /// @param lagBytes one number for each node, the leader first. It is -1 if the lag is unknown.
    public record ReplicaLayer(int count, List<Long> lagBytes) {}

    /// @param etcdNodes the number of voting etcd members.
    /// @param patroniNodes the number of nodes, including those that are down.
    /// @param patroniVersion the version of Patroni's protocol that the leader reports.
    /// @param preferredNode the target of an automatic failback.
    /// @param witnesses the names of the witnesses, if there are any.
    public record ConsensusLayer(
            boolean enabled,
            int etcdNodes,
            int patroniNodes,
            @Nullable String currentLeader,
            @Nullable String patroniVersion,
            @Nullable String etcdVersion,
            boolean automaticFailover,
            @Nullable String preferredNode,
            @Nullable List<String> witnesses) {}

    /// @param stage the stage to which a rollback returns.
    /// @param snapshotId the label of the backup that was taken first.
    /// @param configChanges the merge patches that restore the dynamic configuration.
    public record CheckpointDocument(
            int stage,
            Instant timestamp,
            @Nullable String snapshotId,
            List<CreatedService> servicesCreated,
            List<JsonNode> configChanges,
            String healthCheckEndpoint,
            Instant rollbackAvailableUntil) {}

    /// A node that an expansion has added.
    public record CreatedService(String serviceId, String type) {}

    static TopologyDocument of(
            ClusterShape shape, ChangeHistory history, @Nullable String etcdVersion) {
        Member leader = shape.view().leaderMember();
        List<String> nodes = shape.nodes();
        int stage = shape.footprint().stage();
        boolean pools = shape.config().pooling().enabled();
        Checkpoint checkpoint = history.checkpoint(Instant.now());
        return new TopologyDocument(
                stage,
                leader == null ? null : address(leader.connUrl()),
                new PoolingLayer(
                        pools,
                        "pgbouncer",
                        pools && leader != null ? address(leader.proxyUrl()) : null,
                        pools ? TopologySettings.poolingEnd(shape.values()) : null),
                routing(shape),
                new ReplicaLayer(
                        Math.max(0, nodes.size() - 1),
                        nodes.stream()
                                .sorted(Comparator.comparing(node -> !node.equals(shape.leader())))
                                .map(shape::lagBytes)
                                .toList()),
                new ConsensusLayer(
                        stage == 3,
                        shape.etcd().voters(),
                        nodes.size(),
                        shape.leader(),
                        leader == null ? null : leader.version(),
                        etcdVersion,
                        shape.config().automaticFailover(),
                        shape.values().find(TopologySettings.PREFERRED_NODE),
                        shape.witnesses().isEmpty() ? null : shape.witnesses()),
                !shape.provisioners().isEmpty(),
                history.latest() == null
                        ? null
                        : OperationDocument.of(history.latest(), null, List.of()),
                history.awaitedNode(),
                checkpoint == null ? null : checkpoint(checkpoint, shape));
    }

    private static RoutingLayer routing(ClusterShape shape) {
        List<String> nodes =
                shape.nodes().stream().filter(node -> shape.proxyOf(node) != null).toList();
        String first = nodes.isEmpty() ? "" : nodes.getFirst();
        NodeReport.ProxyReport proxy = shape.proxyOf(first);
        return new RoutingLayer(
                shape.values().get(ClusterSettings.ROUTING_ENABLED) || proxy != null,
                "haproxy",
                nodes.size(),
                nodes,
                shape.values().get(TopologySettings.BALANCE).name().toLowerCase(Locale.ROOT),
                proxy == null ? null : shape.addressOf(first, proxy.writePort()),
                proxy == null ? null : shape.addressOf(first, proxy.readPort()),
                proxy == null ? null : shape.addressOf(first, proxy.statisticsPort()),
                endpoints(shape, NodeReport.ProxyReport::writePort),
                endpoints(shape, NodeReport.ProxyReport::readPort),
                endpoints(shape, NodeReport.ProxyReport::pooledPort));
    }

    private static List<String> endpoints(
            ClusterShape shape, ToIntFunction<NodeReport.ProxyReport> port) {
        List<String> endpoints = new ArrayList<>();
        for (String node : shape.nodes()) {
            NodeReport.ProxyReport proxy = shape.proxyOf(node);
            int number = proxy == null ? 0 : port.applyAsInt(proxy);
            String address = number == 0 ? null : shape.addressOf(node, number);
            if (address != null) {
                endpoints.add(address);
            }
        }
        return endpoints;
    }

    private static CheckpointDocument checkpoint(Checkpoint checkpoint, ClusterShape shape) {
        return new CheckpointDocument(
                checkpoint.stage(),
                checkpoint.takenAt(),
                checkpoint.backup(),
                checkpoint.addedNodes().stream()
                        .map(node ->
                                new CreatedService(
                                        node,
                                        shape.witnesses().contains(node)
                                                ? "witness"
                                                : "postgres_replica"))
                        .toList(),
                Stream.of(checkpoint.last(), checkpoint.first())
                        .filter(edit -> !edit.values().isEmpty())
                        .<JsonNode>map(SettingsEdit::mergePatch)
                        .toList(),
                PATH + "/health",
                checkpoint.availableUntil());
    }

    private static @Nullable String address(@Nullable String url) {
        HostPort address = url == null ? null : HostPort.ofUrl(url, 5432);
        return address == null ? null : address.toString();
    }
}
