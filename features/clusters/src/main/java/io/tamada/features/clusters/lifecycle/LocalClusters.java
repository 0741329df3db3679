package io.tamada.features.clusters.lifecycle;

import io.tamada.command.DedicatedFiles;
import io.tamada.command.MachineAddress;
import io.tamada.command.ServiceRequest;
import io.tamada.command.ServiceRequest.NodeParameters;
import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.core.net.HostPort;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.secret.SecretStoreException;
import io.tamada.features.api.SecretStores;
import io.tamada.features.clusters.host.HostMachine;
import io.tamada.features.clusters.host.SourceIdentity;
import io.tamada.features.clusters.host.SourceSlot;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.ClusterOrigin;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.node.OperatorRequest;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.FileFailure;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/// Starts and removes this machine's nodes of the dedicated clusters, as the inventory requires.
public final class LocalClusters {

    private static final Logger LOG = LoggerFactory.getLogger(LocalClusters.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    /// A node that has just been started gets this time to open its port.
    private static final Duration START_DELAY = Duration.ofSeconds(30);

    private final HostMachine host;
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    private final Map<String, Monotonic> startedAt = new HashMap<>();
    private volatile ClusterInventory lastRead = ClusterInventory.EMPTY;

    public LocalClusters(HostMachine host) {
        this.host = host;
    }

    public ClusterInventory lastRead() {
        return lastRead;
    }

    /// Whether this machine has a node of the cluster, as far as it knows. The result is also true
    /// for the host cluster, and for an unknown name, about which any machine can report.
    public boolean mayHaveNodeOf(String name) {
        DedicatedCluster cluster = lastRead.find(name);
        return cluster == null || cluster.nodes().contains(host.name());
    }

    public Map<String, String> problems() {
        return Map.copyOf(problems);
    }

    public List<String> clusterIds() {
        try {
            return copies().stream().map(DedicatedCluster::id).toList();
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }

    /// @throws IOException if the inventory cannot be read.
    public void reconcile() throws IOException, InterruptedException {
        ClusterInventory inventory = host.inventory();
        for (DedicatedCluster copy : copies()) {
            if (inventory.isDestroyed(copy.id())) {
                attempt(copy, () -> remove(copy));
            } else if (inventory.find(copy.name()) == null) {
                // etcd has lost the record.
                inventory = host.updateInventory(present -> present.with(copy));
            }
        }
        lastRead = inventory;
        for (DedicatedCluster cluster : inventory.clusters()) {
            attempt(cluster, () -> follow(cluster));
        }
        for (ClusterInventory.ReleasedSlot released : inventory.releasedSlots()) {
            try {
                SourceSlot.remove(host, inventory, released);
            } catch (IOException failure) {
                // The source is down, which is reported for itself.
                LOG.debug("The slot {} cannot be removed yet", released.slot(), failure);
            }
        }
    }

    private interface NodeWork {
        void run() throws IOException, SecretStoreException, InterruptedException;
    }

    private void attempt(DedicatedCluster cluster, NodeWork work) throws InterruptedException {
        String problem;
        try {
            work.run();
            problems.remove(cluster.id());
            return;
        } catch (IOException failure) {
            problem = FileFailure.text(failure);
        } catch (SecretStoreException failure) {
            problem = String.valueOf(failure.getMessage());
        }
        problem =
                "The node of %s on %s needs attention: %s"
                        .formatted(cluster.name(), host.name(), problem);
        if (!problem.equals(problems.put(cluster.id(), problem))) {
            LOG.warn("{}", problem);
        }
    }

    private List<DedicatedCluster> copies() throws IOException {
        List<DedicatedCluster> copies = new ArrayList<>();
        if (Files.isDirectory(host.directory())) {
            try (DirectoryStream<Path> files =
                    Files.newDirectoryStream(host.directory(), "*.json")) {
                for (Path file : files) {
                    DedicatedCluster copy = read(file);
                    if (copy != null && file.equals(host.files(copy.name()).recordCopy())) {
                        copies.add(copy);
                    }
                }
            }
        }
        return copies;
    }

    /// Returns null if the file is missing or is not a record.
    private static @Nullable DedicatedCluster read(Path file) throws IOException {
        JsonNode json =
                ApiJson.parse(Objects.requireNonNullElse(DurableFiles.readOrNull(file), ""));
        return json.has("id") && DedicatedFiles.isName(json.path("name").asString(""))
                ? Json.checked(() -> ApiJson.MAPPER.treeToValue(json, DedicatedCluster.class))
                : null;
    }

    private void follow(DedicatedCluster cluster) throws IOException, SecretStoreException {
        DedicatedFiles files = host.files(cluster.name());
        boolean isPlacedHere = cluster.nodes().contains(host.name());
        DedicatedCluster copy = read(files.recordCopy());
        // The copy claims the files of this name, so that a later destruction may delete them.
        if ((copy == null || !copy.id().equals(cluster.id()))
                && (Files.exists(files.data()) || files.config() != null)) {
            throw new IOException(files.data() + " belongs to another cluster of this name");
        }
        if (!isPlacedHere
                && !Files.isWritable(host.directory())
                && !host.directory().toFile().mkdir()) {
            return;
        }
        Files.createDirectories(host.directory());
        var _ = DurableFiles.replace(files.recordCopy(), ApiJson.text(cluster) + "\n");
        if (isPlacedHere && cluster.origin() != null && !cluster.awaitsData()) {
            DataCopyStep.restrictTablespaces(cluster, files.data());
        }
        if (isPlacedHere && !cluster.awaitsData() && needsStart(cluster, files)) {
            start(cluster, files);
        }
    }

    /// systemd restarts a unit and starts it at boot, and an operator may have stopped it on
    /// purpose. Nothing but this agent starts a node that has no unit.
    private boolean needsStart(DedicatedCluster cluster, DedicatedFiles files) {
        Path config = files.config();
        if (config == null || problems.containsKey(cluster.id())) {
            return true;
        }
        Monotonic last = startedAt.get(cluster.id());
        return config.equals(files.backgroundConfig())
                && (last == null
                        || host.context().clock().now().isAtOrAfter(last.plus(START_DELAY)))
                && !OperatorRequest.leave(NodeDirectory.of(files.data()).path()).isDone()
                && !isListening(cluster);
    }

    private boolean isListening(DedicatedCluster cluster) {
        String address = MachineAddress.of(host.context().settings());
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(address, cluster.ports().api()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private void start(DedicatedCluster cluster, DedicatedFiles files)
            throws IOException, SecretStoreException {
        boolean isNew = files.config() == null;
        boolean isFirst = !cluster.created() && cluster.nodes().getFirst().equals(host.name());
        List<String> hosts = isFirst ? List.of() : otherHosts(cluster);
        // The service ignores the secret of a node that exists, so any value serves.
        String secret =
                isNew
                        ? SecretStores.ofAgent(host.context())
                                .get(DedicatedCluster.secretName(cluster.id()))
                        : UUID.randomUUID().toString();
        if (secret == null) {
            throw new IOException("the secret store does not have the cluster's secret yet");
        } else if (isNew && !isFirst && hosts.isEmpty()) {
            throw new IOException("no other machine of the cluster is running");
        } else if (isNew && host.version() == 0) {
            // This machine has just joined the host cluster, whose version it does not know yet.
            return;
        }
        if (isNew) {
            createDirectories(files.data());
            SourceIdentity.install(
                    SecretStores.ofAgent(host.context()),
                    cluster.id(),
                    new Secret(secret),
                    files.data());
            if (isFirst) {
                Files.writeString(NodeDirectory.of(files.data()).begin(), "");
            }
        }
        ClusterOrigin origin = cluster.origin();
        ClusterConfig config = host.config();
        int ttl = Math.clamp(config.ttl().toSeconds(), NewCluster.MIN_TTL, NewCluster.MAX_TTL);
        host.send(
                new ServiceRequest(
                        cluster.name(),
                        new NodeParameters(
                                cluster.version() == host.version()
                                        ? NodeParameters.HOST_VERSION
                                        : cluster.version(),
                                cluster.ports(),
                                cluster.plan().memoryMb(),
                                cluster.plan().cpuWeight(),
                                new NewCluster(
                                        ttl, cluster.synchronous(), config.pooling().enabled()),
                                origin == null ? null : origin.identity(),
                                new Secret(secret),
                                hosts)));
        startedAt.put(cluster.id(), host.context().clock().now());
        LOG.info("Started the node of the dedicated cluster {}", cluster.name());
    }

    /// Creates the data directory and the state directory of a node.
    static void createDirectories(Path data) throws IOException {
        // The state directory comes first, because its location depends on what exists.
        Files.createDirectories(NodeDirectory.of(data).path(), DurableFiles.PRIVATE_DIRECTORY);
        Files.createDirectories(data, DurableFiles.PRIVATE_DIRECTORY);
    }

    private List<String> otherHosts(DedicatedCluster cluster) throws IOException {
        List<String> hosts = new ArrayList<>();
        for (Member member : host.view().members()) {
            String name = member.name().value();
            HostPort api = HostPort.ofUrl(member.apiUrl(), 0);
            if (api != null && !name.equals(host.name()) && cluster.nodes().contains(name)) {
                hosts.add(MachineAddress.of(Objects.requireNonNull(member.apiUrl())));
            }
        }
        return hosts.stream().limit(NodeParameters.MAX_HOSTS).toList();
    }

    private void remove(DedicatedCluster cluster) throws IOException, InterruptedException {
        DedicatedFiles files = host.files(cluster.name());
        if (files.config() != null) {
            host.send(new ServiceRequest(cluster.name(), null));
        }
        Path state = InstanceSettings.stateDirectoryOf(files.data());
        host.killProcessesOf(files.data(), state);
        DurableFiles.deleteTree(state);
        DurableFiles.deleteTree(files.data());
        var _ = DurableFiles.remove(files.recordCopy());
        startedAt.remove(cluster.id());
        LOG.info("Removed the dedicated cluster {} from this machine", cluster.name());
    }
}
