package io.tamada.node;

import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsResult;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.NodeId;
import io.tamada.core.net.HostPort;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.log.AgentLog;
import io.tamada.platform.os.FileFailure;
import io.tamada.platform.os.Privileges;
import io.tamada.platform.process.AgentPriority;
import io.tamada.platform.process.CleanEnvironment;
import io.tamada.platform.runtime.Signals;
import io.tamada.platform.runtime.Systemd;
import io.tamada.platform.runtime.UncaughtFailure;
import io.tamada.rest.greeting.HandshakeKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node with managed etcd in the foreground, configured by environment variables.
public final class NodeProcess {

    private static final int BAD_CONFIGURATION = 2;
    private static final int NAME_DIGITS = 8;

    /// The exit code if the node was asked to leave but could not. A nonzero code causes the
    /// container to be restarted.
    private static final int HAS_STAYED = 1;

    private NodeProcess() {}

    /// @return the exit code of the process.
    public static int run(Map<String, String> environment, AgentRunner runner) {
        Signals.deferReload();
        return switch (NodeEnvironment.read(environment)) {
            case NodeEnvironment.EnvironmentResult.Refused(List<String> errors) -> refused(errors);
            case NodeEnvironment.EnvironmentResult.Loaded(ContainerSettings settings) ->
                    run(settings, environment, runner);
        };
    }

    /// Writes a certificate and a configuration file with which commands reach the cluster from a
    /// container that runs no node.
    ///
    /// @return the exit code of the process.
    public static int configureClient(Map<String, String> environment) throws InterruptedException {
        try {
            return switch (NodeEnvironment.read(environment)) {
                case NodeEnvironment.EnvironmentResult.Refused(List<String> errors) ->
                        refused(errors);
                case NodeEnvironment.EnvironmentResult.Loaded(ContainerSettings settings) ->
                        configureClient(settings, environment);
            };
        } catch (IOException failure) {
            int _ = refused(List.of(FileFailure.text(failure)));
            return 1;
        }
    }

    private static int configureClient(ContainerSettings container, Map<String, String> environment)
            throws IOException, InterruptedException {
        NodeSettings settings = container.node();
        if (NodeVolume.hasNode(settings.places().volume())) {
            return refused(
                    List.of(
                            "--client: found a node in %s, expected a container without one"
                                    .formatted(settings.places().volume())));
        }
        if (settings.sources().hosts().isEmpty() || settings.etcd().isExternal()) {
            return refused(
                    List.of(
                            "--client: found no LOCATIONS, or an external etcd, expected the hosts of nodes with managed etcd in LOCATIONS"));
        }
        NodeCertificates certificates =
                new NodeSecret(settings, settings.application(), container.signatures(), null)
                        .certificates();
        boolean _ = certificates.renew(List.of());
        var file =
                new WrittenPatroniFile(
                        container,
                        new MemberName("client"),
                        EtcdEndpoints.EtcdTlsFiles.of(certificates),
                        environment);
        String host = OwnHost.guess();
        if (file.begin(host) instanceof SettingsResult.Refused(var errors, _)) {
            return refused(errors);
        }
        var _ =
                file.write(
                        host,
                        settings.sources().hosts().stream()
                                .map(it -> new HostPort(it, settings.ports().etcdClient()))
                                .toList());
        return 0;
    }

    /// A container can return with the same name and another address. By default, Java and gRPC
    /// keep an address for 30 seconds, and a failed lookup for 10 seconds.
    private static void shortenDnsCache() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.setProperty("networkaddress.cache.ttl", "1");
    }

    private static int refused(List<String> errors) {
        errors.forEach(System.err::println);
        return BAD_CONFIGURATION;
    }

    private static int run(
            ContainerSettings container, Map<String, String> environment, AgentRunner runner) {
        UncaughtFailure.install();
        shortenDnsCache();
        NodeSettings settings = container.node();
        AgentPriority.claim(true);
        if (Privileges.dropFor(settings.places().data()) instanceof Privileges.Refused(var why)) {
            return refused(List.of(why));
        }
        try {
            String foreign =
                    VolumePermissions.whyNotOwner(
                            settings.places(), CleanEnvironment.effectiveUser());
            if (foreign != null) {
                return refused(List.of(foreign));
            }
            VolumePermissions.narrow(settings.places());
            VolumeFiles files = new VolumeFiles(settings.places().volume());
            NodeId id = files.identity();
            String name = container.name();
            MemberName member =
                    new MemberName(
                            name == null ? "node-" + id.value().substring(0, NAME_DIGITS) : name);
            NodeSecret secret =
                    new NodeSecret(settings, settings.application(), container.signatures(), null);
            secret.onChange(container::writeSecretFile);
            WrittenPatroniFile file =
                    new WrittenPatroniFile(
                            container,
                            member,
                            EtcdEndpoints.EtcdTlsFiles.of(secret.certificates()),
                            environment);
            String host = ConfigurationWriter.guess(settings, null).host();
            return switch (file.begin(host)) {
                case SettingsResult.Refused(var errors, _) -> refused(errors);
                case SettingsResult.Loaded(AgentSettings agent, var warnings) -> {
                    try (AgentLog _ = AgentLog.start(agent.log());
                            AgentExitRecord exits = AgentExitRecord.start(agent)) {
                        Logger log = LoggerFactory.getLogger(NodeProcess.class);
                        warnings.forEach(log::warn);
                        if (container.hasData() && LastKnownConfig.record(agent) != null) {
                            IgnoredVariables.warnings(
                                            environment, container, LastKnownConfig.of(agent))
                                    .forEach(log::warn);
                        }
                        Consumer<Snapshot> observer =
                                container.tls()
                                        ? CertificateNameWatch.started(
                                                        secret.certificates(), host, agent)
                                                ::observed
                                        : _ -> {};
                        int code =
                                settings.etcd().isExternal()
                                                && !OperatorRequest.leave(
                                                                settings.places().volume())
                                                        .isDone()
                                        ? runner.run(
                                                agent,
                                                container.configuration(),
                                                null,
                                                secret,
                                                observer)
                                        : run(
                                                new Parts(settings, files, secret, agent, observer),
                                                new ConfigurationWriter(settings, file),
                                                container.configuration(),
                                                runner);
                        yield exits.exit(code);
                    }
                }
            };
        } catch (IOException failure) {
            // An I/O error, such as a temporarily full disk, is not a configuration error.
            int _ = refused(List.of(FileFailure.text(failure)));
            return 1;
        } catch (InterruptedException told) {
            Thread.currentThread().interrupt();
            return 1;
        }
    }

    /// Waits for a stop signal without running the agent, so that the automatic restart of a
    /// container does not bring back a node that has left its cluster.
    private static int idle(Logger log, OperatorRequest leave) throws InterruptedException {
        log.warn(
                "this node has left its cluster and stays idle; to rejoin, delete"
                        + " {} and restart the node",
                leave.file());
        CountDownLatch told = new CountDownLatch(1);
        Signals.onStop(told::countDown);
        Signals.onReload(() -> {});
        new Systemd(System.getenv()).ready();
        told.await();
        return 0;
    }

    /// The components of a node with managed etcd.
    ///
    /// @param agent the agent's settings, which include how to connect to etcd and to other
    ///     members.
    /// @param observer receives the result of every cycle of the HA loop.
    record Parts(
            NodeSettings settings,
            VolumeFiles files,
            NodeSecret secret,
            AgentSettings agent,
            Consumer<Snapshot> observer) {}

    /// Runs the agent together with the services of the node.
    ///
    /// @param configuration the file that a reload reads, or null if the settings come from the
    ///     environment alone.
    static int run(
            Parts parts,
            ConfigurationWriter writer,
            @Nullable Path configuration,
            AgentRunner runner)
            throws IOException, InterruptedException {
        Logger log = LoggerFactory.getLogger(NodeProcess.class);
        log.info(
                "this node is {}, with the node ID {}",
                parts.agent().name(),
                parts.files().identity());
        OperatorRequest leave = OperatorRequest.leave(parts.settings().places().volume());
        if (leave.isDone()) {
            return idle(log, leave);
        }
        HandshakeKey key = HandshakeKeyFile.read(parts.secret(), writer.guess(null).host());
        parts.secret().onChange(() -> HandshakeKeyFile.update(parts.secret(), key));
        try (ManagedEtcdNode node = new ManagedEtcdNode(parts, key, writer)) {
            int code =
                    runner.run(
                            parts.agent(), configuration, node, parts.secret(), parts.observer());
            return code == 0 && !node.stop() ? HAS_STAYED : code;
        }
    }
}
