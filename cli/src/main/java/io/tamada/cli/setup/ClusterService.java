package io.tamada.cli.setup;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.MachineAddress;
import io.tamada.command.NodeFile;
import io.tamada.command.ServiceRequest;
import io.tamada.command.ServiceRequest.NodeParameters;
import io.tamada.command.Systemctl;
import io.tamada.config.AgentSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.SettingTrees;
import io.tamada.config.TamadaSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.Tool;
import io.tamada.postgres.settings.PostgresBinDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Handles one request of the host agent to start or to remove the node of a dedicated cluster.
///
/// As root, it runs behind `tamada-clusters.socket`, and treats the request as untrusted. It then
/// writes only below `/etc`, and the node always runs as `postgres`. Without systemd, the agent
/// runs it as a child process, and it starts the node in the background.
///
/// @param owner the user of the node if the caller is root; otherwise null.
public record ClusterService(AgentSettings host, DedicatedFiles files, @Nullable UnixUser owner) {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(50);

    /// Reads the request from standard input, and writes one line to standard output.
    public static int run(Path hostFile) {
        String response;
        try {
            byte[] line = System.in.readNBytes(ServiceRequest.MAX_BYTES);
            handle(hostFile, ServiceRequest.parse(new String(line, StandardCharsets.US_ASCII)));
            response = ServiceRequest.SUCCESS;
        } catch (IOException failure) {
            response = FileFailure.text(failure);
        } catch (CommandException failure) {
            response = String.valueOf(failure.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            response = "the request was interrupted";
        }
        System.out.println(response.replace('\n', ' '));
        return 0;
    }

    private static void handle(Path hostFile, @Nullable ServiceRequest request)
            throws IOException, CommandException, InterruptedException {
        if (request == null) {
            throw new IOException("the request is not valid");
        }
        // The errors are not passed on. They could quote a file that the client may not read.
        AgentSettings host = DcsOptions.of(hostFile, null).agent();
        if (host == null) {
            throw new IOException(hostFile + " is not valid; run tamada config validate");
        }
        UnixUser owner = NodeFile.isRoot() ? UnixUser.byName("postgres") : null;
        if (NodeFile.isRoot() && (owner == null || NodeService.of(hostFile).unit() == null)) {
            throw new IOException("as root, this service needs systemd and the user postgres");
        }
        var files = new DedicatedFiles(hostFile, host.postgresql().dataDirectory(), request.name());
        var handler = new ClusterService(host, files, owner);
        NodeService service =
                owner == null
                        ? new NodeService(files.backgroundConfig(), null)
                        : NodeService.of(files.unitConfig());
        if (Files.exists(service.file(), LinkOption.NOFOLLOW_LINKS)
                && !DedicatedFiles.isMarked(service.file())) {
            throw new IOException(
                    service.file() + " exists, and does not belong to a dedicated cluster");
        }
        NodeParameters node = request.node();
        if (node == null) {
            handler.remove(service);
        } else {
            handler.start(service, node);
        }
    }

    private void start(NodeService service, NodeParameters node)
            throws IOException, CommandException, InterruptedException {
        String unit = service.unit();
        if (Files.notExists(service.file())) {
            String text = configuration(service, node);
            try (CaCertificate ca = CaCertificate.derive(node.secret(), caName(node))) {
                CaCertificate.publish(DcsOptions.caCertificateOf(service.file()), ca.pem());
            }
            if (unit != null) {
                service.dropIn("plan", unitSettings(node));
                Systemctl.run("enable", "--no-reload", unit);
            }
            // The file comes last, because the agent takes it as the sign that the node exists.
            NodeFile.write(service.file(), text, owner);
        }
        if (unit != null) {
            Systemctl.run("start", unit);
        } else if (supervisors(service).isEmpty()) {
            Map<String, String> environment = new HashMap<>(System.getenv());
            // The variables of the host's agent would override the settings of this node.
            environment
                    .keySet()
                    .removeIf(name -> name.matches("PATRONI_.*|TAMADA_BACKUP_.*|NOTIFY_SOCKET"));
            Path directory = NodeDirectory.of(files.data()).path();
            var _ =
                    Tool.start(
                            List.of(FirstStart.backgroundCommand(service)),
                            environment,
                            directory,
                            directory.resolve("start.log"));
        }
    }

    /// There is no `CPUQuota`, because a leader that is throttled would lose its lease.
    private String unitSettings(NodeParameters node) {
        return "MemoryMax=%dM\nCPUWeight=%d\n\n[Unit]\nRequiresMountsFor=%s\n"
                .formatted(node.memoryMb(), node.cpuWeight(), UnitSafeguards.quoted(files.data()));
    }

    private String configuration(NodeService service, NodeParameters node)
            throws CommandException, IOException {
        var options = new SetupOptions();
        options.port = node.ports().postgres();
        options.apiPort = node.ports().api();
        options.etcdPort = node.ports().etcd();
        options.poolerPort = node.ports().pooler();
        options.ttl = node.cluster().ttl();
        options.site = host.site();
        ServiceRequest.SharedIdentity identity = node.identity();
        var plan =
                new NodePlan(
                        files.name(),
                        host.name().value(),
                        MachineAddress.of(host),
                        node.hosts(),
                        List.of(),
                        files.data(),
                        node.secret(),
                        Map.of(),
                        /* takenOver= */ identity != null && identity.takenOver(),
                        node.cluster().pooling(),
                        node.cluster().synchronous(),
                        /* fastFailover= */ false,
                        List.of(),
                        options);
        Map<String, Object> config =
                NodeConfig.of(plan, binDirectory(node.version()), NewNode.sockets(plan, owner));
        NodeConfig.addLogDirectory(config, plan, service);
        if (identity != null) {
            config =
                    SettingTrees.overlaid(
                            config,
                            Map.of("tamada", Map.of("node", Map.of("ca_name", caName(node)))));
        }
        // The server is a new one even if the cluster has the roles of one that was taken over.
        Map<String, Object> bootstrap =
                SettingTrees.overlaid(
                        node.cluster().bootstrap(),
                        Map.of(
                                "dcs",
                                Map.of(
                                        "tamada",
                                        Map.of(
                                                "tuning",
                                                Map.of("memory", node.memoryMb() + "MB")))));
        return GeneratedConfig.text(
                SharedMemorySetting.addedTo(
                        SettingTrees.overlaid(config, Map.of("bootstrap", bootstrap)), owner),
                List.of(DedicatedFiles.MARK));
    }

    private String caName(NodeParameters node) {
        ServiceRequest.SharedIdentity identity = node.identity();
        if (identity == null) {
            return files.name();
        }
        TamadaSettings.Node own = host.tamada().node();
        if (!identity.caName().isEmpty()) {
            return identity.caName();
        }
        return own == null ? host.scope() : own.caNameIn(host.scope());
    }

    private Path binDirectory(int version) throws IOException {
        Path own = SettingsMapping.binDirectory(host);
        Path directory =
                version == NodeParameters.HOST_VERSION
                        ? own
                        : PostgresBinDirectory.installed(own).get(version);
        if (directory == null) {
            throw new IOException("this version of PostgreSQL is not installed");
        }
        return directory;
    }

    /// Stops the node, and removes its configuration. The agent removes the data itself.
    private void remove(NodeService service) throws IOException, InterruptedException {
        if (Files.notExists(service.file())) {
            return;
        }
        String unit = service.unit();
        if (unit != null) {
            Systemctl.run("disable", "--now", unit);
            DurableFiles.deleteTree(Path.of("/etc/systemd/system", unit + ".service.d"));
            Systemctl.run("daemon-reload");
        }
        for (ProcessHandle supervisor :
                unit == null ? supervisors(service) : List.<ProcessHandle>of()) {
            supervisor.destroy();
            try {
                var _ = supervisor.onExit().get(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException _) {
                throw new IOException(
                        "the node has not stopped within %d s".formatted(STOP_TIMEOUT.toSeconds()));
            }
        }
        Files.deleteIfExists(DcsOptions.caCertificateOf(service.file()));
        Files.delete(service.file());
    }

    /// Returns the `tamada-init` processes that run this node in the background.
    private static List<ProcessHandle> supervisors(NodeService service) {
        return ProcessHandle.allProcesses()
                .filter(process -> process.info().command().orElse("").contains("/tamada-init"))
                .filter(process ->
                        List.of(process.info().arguments().orElse(new String[0]))
                                .contains(service.file().toString()))
                .toList();
    }
}
