package io.tamada.features.clusters;

import io.tamada.command.DedicatedFiles;
import io.tamada.config.Secret;
import io.tamada.core.member.Member;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.secret.SecretStore;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.changeover.ChangeoverUpkeep;
import io.tamada.features.clusters.host.ClusterInspector;
import io.tamada.features.clusters.host.CopiedConfig;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.InheritedBackups;
import io.tamada.features.clusters.host.NodeAccess;
import io.tamada.features.clusters.inventory.ClusterInfo;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.features.operations.OperationsFeature;
import io.tamada.node.NodeSecret;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.files.DurableFiles;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The recurring work for the dedicated clusters. The host's leader replaces machines that have
/// left and removes expired backups. The machine of each cluster's primary does the rest.
final class ClusterUpkeep {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterUpkeep.class);

    /// Work that has failed is repeated after this time.
    private static final Duration RETRY_INTERVAL = Duration.ofMinutes(1);

    private record UpkeepFailure(String problem, Monotonic retryAt) {}

    private interface UpkeepWork {
        void run() throws IOException, SecretStoreException, InterruptedException;
    }

    private final HostMachine host;
    private final InheritedBackups backups;
    private final Map<String, UpkeepFailure> failures = new ConcurrentHashMap<>();
    private final Set<String> attempted = new HashSet<>();

    ClusterUpkeep(HostMachine host) {
        this.host = host;
        this.backups = new InheritedBackups(host);
    }

    List<String> problems() {
        return failures.values().stream().map(UpkeepFailure::problem).sorted().toList();
    }

    /// Returns whether there is anything to look after.
    boolean run() throws IOException, InterruptedException {
        ClusterInventory inventory = backups.withKeptBackupsRestored(host.inventory());
        attempted.clear();
        Member leader = host.view().leaderMember();
        List<ClusterInventory.DestroyedCluster> kept = inventory.withKeptBackups();
        if (leader != null && leader.name().value().equals(host.name())) {
            replaceDepartedMachines(inventory);
            lookAfterChangeover(host.context().settings().scope());
            for (DedicatedCluster cluster : inventory.clusters()) {
                if (cluster.created() && cluster.followed() != null && !isBeingChanged(cluster)) {
                    attempt(
                            "The replication from %s to %s"
                                    .formatted(cluster.followed(), cluster.name()),
                            () -> requireStreaming(cluster));
                }
            }
            for (ClusterInventory.DestroyedCluster destroyed : kept) {
                if (Instant.now().isAfter(destroyed.backupsUntil())) {
                    attempt(
                            "Removing the expired backups of " + destroyed.name(),
                            () -> backups.expire(destroyed));
                }
            }
        }
        for (DedicatedCluster cluster : inventory.clusters()) {
            DedicatedFiles files = host.files(cluster.name());
            Path config = files.config();
            if (config == null || !cluster.created()) {
                continue;
            }
            String source = cluster.followed();
            if (source != null) {
                attempt(
                        "Updating the addresses of %s in %s".formatted(source, cluster.name()),
                        () -> lookAfterFollower(cluster, config, inventory));
            } else if (isRunningPrimary(files.data())) {
                attempt(
                        "Recording the version of " + cluster.name(),
                        () -> recordVersion(cluster, config, files.data()));
                attempt(
                        "Storing the secret of " + cluster.name(),
                        () -> storeSecret(cluster, config));
                attempt(
                        "Removing former machines from " + cluster.name(),
                        () -> removeDeparted(cluster, config));
                attempt(
                        "Setting up the backups of " + cluster.name(),
                        () -> backups.setUp(cluster, config));
                lookAfterChangeover(cluster.name());
            }
        }
        failures.keySet().retainAll(attempted);
        return !inventory.clusters().isEmpty() || !kept.isEmpty();
    }

    private void lookAfterChangeover(String cluster) throws InterruptedException {
        attempt(
                "Keeping applications out of " + cluster,
                () -> ChangeoverUpkeep.run(host, cluster));
    }

    private boolean isBeingChanged(DedicatedCluster cluster) {
        return host.context()
                        .features()
                        .get(OperationsFeature.class)
                        .operationReplacing(ClusterResource.dedicatedCluster(cluster.name()))
                != null;
    }

    private void requireStreaming(DedicatedCluster follower) throws IOException {
        ClusterInfo.ClusterMemberInfo leader =
                new ClusterInspector(host).describe(follower, false, true).leader();
        if (leader != null && leader.isPrimary()) {
            throw new IOException(
                    "The follower has been promoted. To remove its slot, run tamada cluster unfollow %s."
                            .formatted(follower.name()));
        } else if (leader == null || !leader.isStreaming()) {
            throw new IOException(
                    "Run tamada why %s. If the source has removed WAL that the follower needs, destroy the follower and create it again."
                            .formatted(follower.name()));
        }
    }

    /// Only the machine of the follower's leader does anything.
    private void lookAfterFollower(
            DedicatedCluster follower, Path config, ClusterInventory inventory)
            throws IOException, InterruptedException {
        var inspector = new ClusterInspector(host);
        ClusterInfo.ClusterMemberInfo leader = inspector.describe(follower, false, false).leader();
        if (leader == null || !leader.name().equals(host.name())) {
            return;
        }
        ClusterInfo source = inspector.find(inventory, Objects.requireNonNull(follower.followed()));
        NodeAccess node = host.nodeAt(config);
        JsonNode section = node.get("/config").path("standby_cluster");
        if (source != null && source.leader() != null && section.has("host")) {
            String before = section.path("host").asString("");
            String hosts = CopiedConfig.hosts(source.members(), before);
            // A new order alone is no reason to interrupt a working connection.
            if (leader.isStreaming()
                    ? !setOf(hosts).equals(setOf(before))
                    : !hosts.equals(before)) {
                ObjectNode patch = ApiJson.MAPPER.createObjectNode();
                patch.putObject("standby_cluster").put("host", hosts);
                node.patchConfig(patch);
            }
        }
        removeDeparted(follower, config);
    }

    private static Set<String> setOf(String hosts) {
        return Set.copyOf(List.of(hosts.split(",", -1)));
    }

    private static boolean isRunningPrimary(Path data) {
        return Files.exists(data.resolve("postmaster.pid"))
                && Files.notExists(data.resolve("standby.signal"));
    }

    private void attempt(String what, UpkeepWork work) throws InterruptedException {
        attempted.add(what);
        UpkeepFailure before = failures.get(what);
        if (before != null && host.context().clock().now().isBefore(before.retryAt())) {
            return;
        }
        try {
            work.run();
            failures.remove(what);
        } catch (IOException | SecretStoreException failure) {
            String problem = what + " has failed. " + failure.getMessage();
            failures.put(
                    what,
                    new UpkeepFailure(problem, host.context().clock().now().plus(RETRY_INTERVAL)));
            if (before == null || !before.problem().equals(problem)) {
                LOG.warn("{}", problem);
            }
        }
    }

    private void replaceDepartedMachines(ClusterInventory inventory) throws IOException {
        Set<String> machines = new HashSet<>(host.knownMachines());
        if (!machines.contains(host.name())) {
            return;
        }
        List<String> running = host.view().memberNames(_ -> true);
        machines.addAll(running);
        for (DedicatedCluster cluster : inventory.clusters()) {
            if (!cluster.placedOn(machines, running).equals(cluster)) {
                var _ =
                        host.updateInventory(
                                all -> all.withMachinesReplaced(cluster.id(), machines, running));
            }
        }
    }

    /// New nodes and forks get the binaries of the recorded version, which `tamada upgrade` may
    /// have changed.
    private void recordVersion(DedicatedCluster cluster, Path config, Path data)
            throws IOException {
        String ofData = DurableFiles.readOrNull(data.resolve("PG_VERSION"));
        if (ofData == null || ofData.strip().equals(Integer.toString(cluster.version()))) {
            return;
        }
        // The request fails on a former primary that has missed the upgrade.
        int major = host.nodeAt(config).get("/primary").path("server_version").asInt(0) / 10_000;
        if (major > 0) {
            host.updateCluster(cluster.id(), it -> it.withVersion(major));
        }
    }

    /// A machine that joins needs the present secret, which `tamada rotate secret` may have
    /// changed.
    private void storeSecret(DedicatedCluster cluster, Path config)
            throws IOException, SecretStoreException {
        Secret secret = NodeSecret.inEffect(host.nodeAt(config).agent(), Map.of());
        SecretStore store = SecretStores.ofAgent(host.context());
        String name = DedicatedCluster.secretName(cluster.id());
        if (secret != null && !secret.reveal().equals(store.get(name))) {
            store.put(name, secret.reveal());
        }
    }

    /// The command has its own safeguards. It refuses to remove a node that still responds.
    private void removeDeparted(DedicatedCluster cluster, Path config)
            throws IOException, InterruptedException {
        if (cluster.departed().isEmpty()) {
            return;
        }
        for (JsonNode node : host.nodeAt(config).get("/cluster").path("membership").path("nodes")) {
            String name = node.path("name").asString("");
            if (cluster.departed().contains(name)) {
                host.run(config, List.of("leave", "--", name), Map.of());
                LOG.info("Removed {} from the dedicated cluster {}", name, cluster.name());
            }
        }
    }
}
