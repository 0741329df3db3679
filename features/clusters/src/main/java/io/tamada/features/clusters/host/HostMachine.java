package io.tamada.features.clusters.host;

import io.tamada.command.DcsOptions;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.LauncherScript;
import io.tamada.command.ServiceRequest;
import io.tamada.config.RotatedAccount;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.EtcdRecord;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.backup.shared.SharedRepository;
import io.tamada.features.clusters.inventory.ClusterInventory;
import io.tamada.features.clusters.inventory.DedicatedCluster;
import io.tamada.node.EtcdTrust;
import io.tamada.node.NodeSecret;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.process.ShortCommand;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.offline.OfflineServer;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This machine as a member of the host cluster. The operations reach other nodes and other
/// programs through the methods of this class, which the model tests override.
public class HostMachine {

    /// A command may take a backup, whose duration depends on the size of the database.
    public static final Duration COMMAND_TIMEOUT = Duration.ofDays(7);

    public static final String NOT_A_HOST =
            "Only a cluster that tamada setup or tamada demo --clusters has created can have dedicated clusters, and a dedicated cluster cannot have any.";

    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
    private static final Path SOCKET = Path.of("/run/tamada-clusters.sock");

    private final FeatureContext context;
    private final Path file;
    private final EtcdRecord<ClusterInventory> registry;

    public HostMachine(FeatureContext context, Path file) {
        this.context = context;
        this.file = file;
        this.registry =
                new EtcdRecord<>(
                        context.cluster(),
                        context.cluster().keys().dedicatedClusters,
                        ClusterInventory.class,
                        ClusterInventory.FORMAT);
    }

    public FeatureContext context() {
        return context;
    }

    public ClusterInventory inventory() throws IOException {
        return registry.read(ClusterInventory.EMPTY);
    }

    /// Applies the change atomically, and returns the result. It may be computed more than once.
    public ClusterInventory updateInventory(UnaryOperator<ClusterInventory> change)
            throws IOException {
        return registry.update(ClusterInventory.EMPTY, change);
    }

    /// Changes the record of one cluster, if it exists.
    public void updateCluster(String id, UnaryOperator<DedicatedCluster> change)
            throws IOException {
        var _ = updateInventory(inventory -> inventory.changed(id, change));
    }

    public String name() {
        return context.settings().name().value();
    }

    public Path file() {
        return file;
    }

    public Path directory() {
        return DedicatedFiles.directoryOf(context.settings().postgresql().dataDirectory());
    }

    public DedicatedFiles files(String cluster) {
        return new DedicatedFiles(file, context.settings().postgresql().dataDirectory(), cluster);
    }

    public boolean isHost(String cluster) {
        return cluster.equals(context.settings().scope());
    }

    /// Whether the host cluster or a dedicated cluster, on any machine, has this name.
    public boolean hasCluster(String name) throws IOException {
        return isHost(name) || inventory().find(name) != null;
    }

    /// Returns the configuration file of this machine's node of the host cluster or of a dedicated
    /// cluster, or null if it has none.
    @Nullable Path configOf(String cluster) {
        return isHost(cluster) ? file : files(cluster).config();
    }

    /// @throws IOException if this machine has no node of the cluster.
    public Path requireConfig(String cluster) throws IOException {
        Path config = configOf(cluster);
        if (config == null) {
            throw new IOException("%s has no node of the cluster %s.".formatted(name(), cluster));
        }
        return config;
    }

    public NodeAccess node(String cluster) throws IOException {
        return nodeAt(requireConfig(cluster));
    }

    public NodeAccess nodeAt(Path config) throws IOException {
        return NodeAccess.of(config);
    }

    public ClusterView view() throws IOException {
        Snapshot snapshot = context.snapshot();
        ClusterView view = snapshot == null ? null : snapshot.view();
        if (view == null) {
            throw new IOException("etcd is not responding.");
        }
        return view;
    }

    /// Returns the machines of the host cluster, including those that are down. The result is empty
    /// if that is not known: with an external etcd, and shortly after the agent has started.
    public List<String> knownMachines() {
        NodeSecret secret = context.clusterSecret();
        EtcdTrust etcd = secret == null ? null : secret.etcd();
        return etcd == null ? List.of() : etcd.nodeNames();
    }

    public ClusterConfig config() throws IOException {
        return Objects.requireNonNullElse(view().config(), ClusterConfig.DEFAULTS);
    }

    /// Returns the major version of the host cluster, or 0 while this node has no data.
    public int version() {
        Path data = context.settings().postgresql().dataDirectory();
        try {
            return Integer.parseInt(Files.readString(data.resolve("PG_VERSION")).strip());
        } catch (IOException | NumberFormatException _) {
            return 0;
        }
    }

    public void record(EventKind kind, String text, String actor) {
        context.cluster().record(kind, "", text, actor);
    }

    /// Whether new nodes get a systemd unit, which enforces their limits.
    public boolean hasService() {
        return file.equals(DcsOptions.MACHINES_FILE) && Files.isWritable(SOCKET);
    }

    /// Starts or removes a node. An existing node stays in the mode in which it was created.
    public void send(ServiceRequest request) throws IOException {
        DedicatedFiles files = files(request.name());
        Path existing = files.config();
        boolean usesUnit = existing == null ? hasService() : existing.equals(files.unitConfig());
        String output =
                usesUnit
                        ? exchange(request.line())
                        : ShortCommand.run(
                                List.of(LauncherScript.path(), "cluster-service", file.toString()),
                                request.line());
        String response = output.strip().lines().reduce("no response", (_, later) -> later);
        if (!response.equals(ServiceRequest.SUCCESS)) {
            throw new IOException(response);
        }
    }

    /// systemd ends the service after two minutes, which limits the wait.
    private static String exchange(String line) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(SOCKET))) {
            Channels.newOutputStream(channel).write(line.getBytes(StandardCharsets.UTF_8));
            channel.shutdownOutput();
            return new String(
                    Channels.newInputStream(channel).readNBytes(ServiceRequest.MAX_BYTES),
                    StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new IOException(
                    "%s cannot be used (%s); run systemctl start tamada-clusters.socket"
                            .formatted(SOCKET, failure.getMessage()),
                    failure);
        }
    }

    /// Runs a `tamada` command for a dedicated cluster, as an operator would.
    ///
    /// @param variables are added to the environment, and may contain secrets.
    public void run(Path config, List<String> arguments, Map<String, String> variables)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(LauncherScript.path(), "-c", config.toString()));
        command.addAll(arguments);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.keySet().removeIf(name -> name.matches("PATRONI_.*|TAMADA_BACKUP_.*|DCS_URL"));
        environment.putAll(variables);
        // If the agent is killed, the file is removed together with the node.
        Path data = nodeAt(config).agent().postgresql().dataDirectory();
        Path output =
                Files.createTempFile(InstanceSettings.stateDirectoryOf(data), "command", ".log");
        Tool tool = Tool.start(command, environment, context.stateDirectory(), output);
        try {
            if (!tool.await(COMMAND_TIMEOUT)) {
                throw new IOException("The command has not finished in time.");
            } else if (!tool.result().succeeded()) {
                throw new IOException(tool.progress().replaceFirst("^Error: ", ""));
            }
        } finally {
            tool.kill();
            Files.deleteIfExists(output);
        }
    }

    /// @param command a command line of `pg_basebackup`.
    public void runBaseBackup(List<String> command, Path work)
            throws IOException, InterruptedException {
        Path log = work.resolve("pg_basebackup.log");
        Tool tool = Tool.start(command, CleanEnvironment.forTool(), work, log);
        try {
            if (!tool.await(HostMachine.COMMAND_TIMEOUT) || !tool.result().succeeded()) {
                throw new IOException("pg_basebackup has failed: " + Tool.lastLines(log, 0));
            }
        } finally {
            tool.kill();
        }
    }

    /// Recovers a copied data directory, runs the statements in it, and gives the roles of the
    /// agents the passwords that are derived from the secret.
    public void recoverCopy(OfflineServer server, List<String> statements, Secret secret)
            throws IOException, InterruptedException {
        server.recoverBaseBackup(server.workDirectory().resolve("recovery.log"));
        List<String> all = new ArrayList<>(statements);
        String superuser = RotatedAccount.SUPERUSER.derivedFrom(secret).reveal();
        String replication = RotatedAccount.REPLICATION.derivedFrom(secret).reveal();
        all.addAll(OfflineServer.provideRole(SourceIdentity.SUPERUSER, "SUPERUSER", superuser));
        all.addAll(
                OfflineServer.provideRole(SourceIdentity.REPLICATOR, "REPLICATION", replication));
        server.execute(all);
    }

    /// An agent that has crashed, or whose cluster is paused, leaves its server and its poolers.
    /// The host's agent may leave a program that was copying the data.
    public void killProcessesOf(Path data, Path state) throws IOException, InterruptedException {
        List<ProcessHandle> left =
                ProcessHandle.allProcesses()
                        .filter(process -> isServerOf(process.info(), data, state))
                        .toList();
        for (ProcessHandle process : left) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
            try {
                var _ = process.onExit().get(KILL_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException _) {
                throw new IOException("the process %d does not exit".formatted(process.pid()));
            }
        }
    }

    private static boolean isServerOf(ProcessHandle.Info process, Path data, Path state) {
        return process.command()
                        .orElse("")
                        .matches(
                                ".*/(postgres|etcd|pgbouncer|tamada-guard|pg_basebackup|pgbackrest)( \\(deleted\\))?")
                && Stream.of(process.arguments().orElse(new String[0]))
                        .anyMatch(word ->
                                word.equals(data.toString())
                                        || word.endsWith("=" + data)
                                        || word.contains(state + "/"));
    }

    public SharedRepository backups() throws IOException {
        SharedRepository backups = context.features().find(SharedRepository.class);
        if (backups == null) {
            throw new IOException("The backup feature of %s is not running.".formatted(name()));
        }
        return backups;
    }
}
