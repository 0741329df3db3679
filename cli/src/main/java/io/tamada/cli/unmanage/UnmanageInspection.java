package io.tamada.cli.unmanage;

import io.tamada.agent.run.SingleAgentCheck;
import io.tamada.cli.node.KnownMembership;
import io.tamada.cli.setup.PatroniEnvironment;
import io.tamada.cli.setup.UnitSafeguards;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DedicatedFiles;
import io.tamada.command.Systemctl;
import io.tamada.command.WatchOptions;
import io.tamada.config.AgentSettings;
import io.tamada.config.DcsSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.config.RotatedSecret;
import io.tamada.config.TamadaSettings;
import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.membership.RemovalCheck;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.slot.SlotName;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.InstalledFeatures;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.node.DepartureFiles;
import io.tamada.node.etcd.ClusterSecret;
import io.tamada.node.etcd.NodeCertificates;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.os.VirtualIp;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.postgres.files.PostmasterPid;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the facts about the local node, and refuses a node that cannot continue without its agent.
///
/// @param file the node's configuration file.
record UnmanageInspection(AgentSettings agent, Path file, DcsSettings store, OwnerFiles files) {

    /// For this time after its start, an agent is given time to become the primary.
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration SQL_TIMEOUT = Duration.ofSeconds(30);
    private static final double POLL_INTERVAL_SECONDS = 0.5;

    Path data() {
        return agent.postgresql().dataDirectory();
    }

    @Nullable ProcessHandle process() throws IOException {
        return SingleAgentCheck.find(InstanceSettings.stateDirectoryOf(data()));
    }

    /// Connects as the superuser.
    ///
    /// @param address null for the way in which the agent connects.
    SqlSession connect(@Nullable Upstream address) throws SqlFailure {
        InstanceSettings instance = SettingsMapping.postgres(() -> agent, Path.of(""));
        var sessions = new Sessions(instance);
        return address == null
                ? SqlSession.local(sessions, instance.roles().superuser(), SQL_TIMEOUT)
                : SqlSession.remote(sessions, address, instance.roles().superuser(), SQL_TIMEOUT);
    }

    UnmanageFacts facts() throws CommandException, IOException, InterruptedException {
        ProcessHandle process = awaitAgent();
        String agentUnit = Systemctl.unitLedBy(process.pid());
        if (agentUnit == null) {
            throw CommandException.invalid(
                    "the agent (pid %d)".formatted(process.pid()),
                    "that it is not the main process of a systemd unit",
                    "an agent that runs as a service, such as tamada.service");
        }
        DistributionService service = service();
        ClusterView view = DcsOptions.read(store, agent.scope()).view();
        ClusterConfig config = Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS);
        var known = new KnownMembership(store, agent.scope());
        List<String> remembered = known.remembered();
        Map<String, String> members;
        try (EtcdConnection etcd = DcsOptions.open(store)) {
            members = RemovalCheck.namesBySlot(view, known.etcd(etcd).nodes(), remembered);
        }
        var survey = new UnmanageSurvey(agent, store, config);
        for (FeatureProvider feature : InstalledFeatures.providers()) {
            feature.checkUnmanage(survey);
        }
        List<String> reasons =
                new ArrayList<>(
                        UnmanageRules.refusals(
                                new UnmanageRules.ClusterFacts(
                                        agent.name(),
                                        view,
                                        members.values(),
                                        Dependencies.of(view),
                                        DedicatedFiles.namesOn(file, data()))));
        reasons.addAll(survey.refusals());
        refuse(reasons);

        Set<String> memberSlots = new TreeSet<>(members.keySet());
        memberSlots.addAll(view.departures().slots());
        remembered.forEach(name -> memberSlots.add(SlotName.of(name)));
        ManagedServer server = server();
        refuse(UnmanageRules.refusals(server, memberSlots));
        TamadaSettings.Node node = agent.tamada().node();
        return new UnmanageFacts(
                agent.scope(),
                config,
                /* hasExternalEtcd= */ node == null || !node.runsEtcd(),
                agentUnit,
                data(),
                InstanceSettings.stateDirectoryOf(data()),
                Path.of(home()),
                agent.postgresql().configDirectory(),
                service,
                server,
                clients(survey),
                identity(server),
                UnitSafeguards.mounts(List.of(data())),
                memberSlots,
                survey.backups(),
                survey.notes(),
                files);
    }

    private static void refuse(List<String> reasons) throws CommandException {
        if (!reasons.isEmpty()) {
            throw new CommandException(
                    1,
                    "the server cannot continue without its agent yet. Nothing was changed.\n"
                            + UnmanagePlan.list(reasons).stripTrailing());
        }
    }

    private String home() {
        return Objects.requireNonNull(files.owner()).home();
    }

    /// The operator may have started the service only for this command.
    private ProcessHandle awaitAgent() throws CommandException, IOException {
        Deadline deadline = Deadline.after(START_TIMEOUT);
        while (true) {
            ProcessHandle process = process();
            boolean isStarting = process == null ? hasActiveUnit() : isNew(process) && !isReady();
            if (!isStarting || deadline.hasPassed() || !WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
                if (process == null && DepartureFiles.of(agent()).whyNotStart() != null) {
                    throw new CommandException(
                            1,
                            "this node has left its cluster, so its data may be outdated. Run this command on the cluster's primary");
                } else if (process == null) {
                    throw new CommandException(
                            1,
                            "no agent is running for %s, so it is not known whether another node is the primary. Start the agent's service, for example with systemctl start tamada, and run this command again"
                                    .formatted(data()));
                }
                return process;
            }
        }
    }

    private static boolean hasActiveUnit() throws IOException {
        return !Systemctl.run(
                        "list-units",
                        "--no-legend",
                        "--state=active",
                        "tamada.service",
                        "tamada@*.service",
                        "patroni*.service")
                .isEmpty();
    }

    private static boolean isNew(ProcessHandle process) {
        return process.info()
                .startInstant()
                .map(start -> start.plus(START_TIMEOUT).isAfter(Instant.now()))
                .orElse(false);
    }

    private boolean isReady() throws IOException {
        try {
            ClusterView view = DcsOptions.read(store, agent.scope()).view();
            String address =
                    virtualIp(Objects.requireNonNullElse(view.config(), ClusterConfig.DEFAULTS));
            return view.agents().size() > 1
                    || (view.runningPrimary() != null
                            && !server().blocksClients()
                            && (address == null || deviceOf(address) != null));
        } catch (CommandException notYet) {
            return false;
        }
    }

    private DistributionService service() throws CommandException, IOException {
        Path binaries = SettingsMapping.binDirectory(agent);
        DistributionService service =
                binaries == null ? null : DistributionService.find(agent, binaries);
        if (service == null) {
            throw CommandException.invalid(
                    "postgresql.bin_dir",
                    binaries + ", for which the distribution has no service",
                    "the binaries of a package of Debian, Ubuntu, Red Hat or the PostgreSQL project");
        }
        // A server that setup has taken over runs in its former unit until its first restart.
        String main = Systemctl.show(service.unit(), "MainPID");
        if (!main.equals("0") && !main.equals(Long.toString(PostmasterPid.holder(data())))) {
            refuse(
                    List.of(
                            "%s.service runs another server. Stop and disable it, or move that server to another unit."
                                    .formatted(service.unit())));
        }
        return service;
    }

    private ManagedServer server() throws CommandException, IOException {
        try (SqlSession sql = connect(null)) {
            return ManagedServer.read(sql, environment());
        } catch (SqlFailure failure) {
            throw new CommandException(
                    1,
                    "PostgreSQL cannot be queried, and nothing was changed: "
                            + failure.getMessage());
        }
    }

    /// The distribution's service sets the variables that are omitted here.
    private SortedMap<String, String> environment() throws IOException {
        Path environ = Path.of("/proc/" + PostmasterPid.holder(data()), "environ");
        SortedMap<String, String> variables = new TreeMap<>();
        for (String entry :
                new String(files.bytes(environ), StandardCharsets.UTF_8).split("\0", -1)) {
            String[] parts = entry.split("=", 2);
            if (parts.length == 2
                    && !parts[0].matches("PG[A-Z]+|PG_OOM_.*|PG_GRANDPARENT_PID")
                    && PatroniEnvironment.isKept(parts[0], parts[1], List.of(home()))) {
                variables.put(parts[0], parts[1]);
            }
        }
        return variables;
    }

    private @Nullable String identity(ManagedServer server)
            throws IOException, InterruptedException {
        TamadaSettings.Node node = agent.tamada().node();
        NodeDirectory directory = NodeDirectory.of(data());
        if (node == null || !server.settings().containsValue(directory.certificate().toString())) {
            return null;
        }
        var secret =
                new ClusterSecret(
                        RotatedSecret.inEffect(agent, node).reveal(),
                        node.caNameIn(agent.scope()),
                        ClusterSecret.Signatures.P256);
        return new NodeCertificates(directory.tls(), secret, InstantSource.system())
                .issueForPlainServer();
    }

    private ClientAddresses clients(UnmanageSurvey survey) throws IOException {
        List<String> listen = new ArrayList<>();
        for (String host : agent.postgresql().listen().hosts()) {
            listen.add(
                    host.matches("\\*|.*:.*")
                            ? host
                            : InetAddress.getByName(host).getHostAddress());
        }
        String address = virtualIp(survey.config());
        return new ClientAddresses(
                agent.postgresql().connectAddress(),
                listen.stream().distinct().toList(),
                agent.postgresql().listen().port(),
                survey.clientPorts(),
                program(
                        "/usr/lib/systemd/systemd-socket-proxyd",
                        "/lib/systemd/systemd-socket-proxyd"),
                address,
                address == null || survey.hasAddressCommand() ? null : deviceOf(address),
                program("/usr/sbin/ip", "/usr/bin/ip", "/sbin/ip"));
    }

    private static @Nullable String virtualIp(ClusterConfig config) {
        VirtualIp address =
                VirtualIp.parse(ClusterConfigCodec.values(config).find(ClusterSettings.VIRTUAL_IP));
        return address == null ? null : address.host();
    }

    /// Returns null if this machine does not have the address. The name has no alias after a colon.
    static @Nullable String deviceOf(String address) throws IOException {
        NetworkInterface device = NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address));
        return device == null ? null : device.getName().replaceFirst(":.*", "");
    }

    private static @Nullable Path program(String... places) {
        return Stream.of(places).map(Path::of).filter(Files::isExecutable).findFirst().orElse(null);
    }
}
