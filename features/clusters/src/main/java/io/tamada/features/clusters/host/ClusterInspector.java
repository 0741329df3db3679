package io.tamada.features.clusters.host;

import io.tamada.command.ApiResult;
import io.tamada.command.DedicatedFiles;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInfo.ClusterBackupInfo;
import io.tamada.features.clusters.inventory.ClusterInfo.ClusterDatabaseInfo;
import io.tamada.features.clusters.inventory.ClusterInfo.ClusterMemberInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.HostedClusters;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/// Reads the state of the clusters. Only a machine that has a node of a cluster has its
/// credentials, so other machines ask such a machine.
public record ClusterInspector(HostMachine host) {

    public ClusterInfo.ClusterListing list() throws IOException {
        ClusterInventory inventory = host.inventory();
        List<ClusterInfo> all = new ArrayList<>(List.of(related(describeHost(false), inventory)));
        for (DedicatedCluster cluster : inventory.clusters()) {
            all.add(related(describe(cluster, false, true), inventory));
        }
        return new ClusterInfo.ClusterListing(
                all,
                inventory.withKeptBackups().stream()
                        .map(it ->
                                new ClusterInfo.KeptBackups(
                                        it.name(), it.backupLocation(), it.backupsUntil()))
                        .toList());
    }

    /// Describes the host cluster or a dedicated one without details. Returns null if there is no
    /// cluster with this name.
    public @Nullable ClusterInfo find(ClusterInventory inventory, String name) throws IOException {
        DedicatedCluster cluster = inventory.find(name);
        if (cluster != null) {
            return describe(cluster, false, true);
        }
        return host.isHost(name) ? describeHost(false) : null;
    }

    /// Adds the source and the followers of a cluster to its description.
    public ClusterInfo related(ClusterInfo info, ClusterInventory inventory) throws IOException {
        List<String> followers =
                inventory.clusters().stream()
                        .filter(it -> info.name().equals(it.followed()))
                        .map(DedicatedCluster::name)
                        .toList();
        DedicatedCluster cluster = inventory.find(info.name());
        String followed = cluster == null ? null : cluster.followed();
        if (followed == null) {
            return info.withRelations(null, followers);
        }
        Long replayed = info.walPosition();
        ClusterInfo source = replayed == null ? null : find(inventory, followed);
        Long written = source == null ? null : source.walPosition();
        ClusterMemberInfo leader = info.leader();
        return info.withRelations(
                new ClusterInfo.ClusterSourceInfo(
                        followed,
                        leader != null && leader.isStreaming(),
                        written == null || replayed == null
                                ? null
                                : Long.valueOf(Math.max(0, written - replayed))),
                followers);
    }

    public ClusterInfo describeHost(boolean withDetails) throws IOException {
        return read(host.nodeAt(host.file()), null, withDetails);
    }

    /// @param asksOthers whether to ask other machines if this one has no working node.
    public ClusterInfo describe(DedicatedCluster cluster, boolean withDetails, boolean asksOthers)
            throws IOException {
        String problem = "No machine of the cluster is responding.";
        Path config = host.files(cluster.name()).config();
        try {
            if (config != null) {
                return read(host.nodeAt(config), cluster, withDetails);
            }
        } catch (IOException failure) {
            problem = String.valueOf(failure.getMessage());
        }
        String path =
                "%s/%s?local=true&details=%s"
                        .formatted(ClusterInfo.PATH, cluster.name(), withDetails);
        var request = HostedClusters.RelayedRequest.get(path);
        for (Member member : asksOthers ? host.view().members() : List.<Member>of()) {
            String name = member.name().value();
            if (cluster.nodes().contains(name)
                    && !name.equals(host.name())
                    && host.nodeAt(host.file())
                                    .call(member, request, NodeAccess.TIMEOUT, ClusterInfo.class)
                            instanceof ApiResult.Succeeded(ClusterInfo info)
                    && info.mode() != null) {
                return info;
            }
        }
        return new ClusterInfo(
                cluster.name(),
                cluster.created() ? "unavailable" : "creating",
                cluster.version(),
                cluster.plan(),
                /* limitsEnforced= */ false,
                cluster.port(),
                null,
                null,
                members(MissingNode.getInstance(), cluster.nodes()),
                null,
                null,
                null,
                List.of(),
                null,
                null,
                problem);
    }

    /// @param cluster null for the host cluster.
    private ClusterInfo read(
            NodeAccess node, @Nullable DedicatedCluster cluster, boolean withDetails)
            throws IOException {
        JsonNode document = node.get("/cluster");
        ClusterConfig config = node.config();
        // A lost node that etcd still counts is listed too, because the cluster is not whole yet.
        List<String> expected = new ArrayList<>(cluster == null ? List.of() : cluster.nodes());
        document.at("/membership/nodes").forEach(it -> expected.add(it.path("name").asString("")));
        List<ClusterMemberInfo> members = members(document, expected);
        List<ClusterDatabaseInfo> databases = null;
        ClusterBackupInfo backups = null;
        String problem = null;
        try {
            if (withDetails) {
                backups = backups(node.get("/v1/backups"));
                databases =
                        node.get("/v1/databases")
                                .path("databases")
                                .valueStream()
                                .map(it -> ApiJson.convert(it, ClusterDatabaseInfo.class))
                                .toList();
            }
        } catch (IOException failure) {
            problem = failure.getMessage();
        }
        AgentSettings agent = node.agent();
        JsonNode status =
                FollowerSlots.areUsedBy(config)
                        ? leaderStatus(node, document)
                        : MissingNode.getInstance();
        JsonNode wal = status.path("xlog");
        JsonNode position =
                wal.has("location") ? wal.path("location") : wal.path("replayed_location");
        String state =
                ChangeoverSettings.of(config).isReplaced()
                        ? "replaced"
                        : ClusterInfo.stateOf(members);
        return new ClusterInfo(
                agent.scope(),
                cluster == null || cluster.created() ? state : "creating",
                cluster == null ? host.version() : cluster.version(),
                cluster == null ? null : cluster.plan(),
                cluster != null && DedicatedFiles.isMarked(host.files(cluster.name()).unitConfig()),
                agent.postgresql().connectAddress().port(),
                config.pooling().enabled() ? agent.tamada().pooler().port() : null,
                // A follower ignores its replication mode until it is promoted.
                config.standbyCluster()
                        ? "asynchronous"
                        : switch (config.synchronous().mode()) {
                            case OFF -> "asynchronous";
                            case QUORUM -> "quorum";
                            case ON -> config.synchronous().strict() ? "strict" : "synchronous";
                        },
                members,
                databases,
                backups,
                null,
                List.of(),
                position.isNumber() ? position.asLong(0) : null,
                status.path("timeline").isInt() ? status.path("timeline").asInt(0) : null,
                problem);
    }

    /// Asks the leader itself, because the position in etcd is that of its last cycle.
    private static JsonNode leaderStatus(NodeAccess node, JsonNode cluster) {
        for (JsonNode member : cluster.path("members")) {
            if (member.path("role").asString("").endsWith("leader")) {
                Member leader =
                        Member.at(
                                new MemberName(member.path("name").asString("")),
                                member.path("api_url").asString(""));
                return node.status(leader, "/patroni");
            }
        }
        return MissingNode.getInstance();
    }

    /// @param expected the names of the machines that should have a member.
    private static List<ClusterMemberInfo> members(JsonNode document, List<String> expected) {
        SortedMap<String, ClusterMemberInfo> members = new TreeMap<>();
        expected.forEach(
                name -> members.put(name, new ClusterMemberInfo(name, null, null, "absent", null)));
        for (JsonNode member : document.path("members")) {
            String name = member.path("name").asString("");
            members.put(
                    name,
                    new ClusterMemberInfo(
                            name,
                            member.path("host").asString(""),
                            member.path("role").asString(""),
                            member.path("state").asString(""),
                            member.path("lag").isNumber() ? member.path("lag").asLong(0) : null));
        }
        return List.copyOf(members.values());
    }

    private static @Nullable ClusterBackupInfo backups(JsonNode document) {
        if (!document.has("repository")) {
            return null;
        }
        JsonNode all = document.path("backups");
        return new ClusterBackupInfo(
                document.path("repository").asString(""),
                all.size(),
                all.isEmpty()
                        ? null
                        : Instant.parse(all.path(all.size() - 1).path("finished_at").asString("")));
    }
}
