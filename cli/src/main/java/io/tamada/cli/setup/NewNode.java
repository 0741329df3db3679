package io.tamada.cli.setup;

import io.tamada.command.ClusterAccount;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DistributionServers;
import io.tamada.command.JoinToken;
import io.tamada.command.NodeFile;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.command.ProgressList;
import io.tamada.command.ShellWord;
import io.tamada.config.NodeDirectory;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import io.tamada.features.api.SetupExtension.ProvidedData;
import io.tamada.features.api.SetupExtension.SetupRun;
import io.tamada.features.api.SetupExtension.SetupSteps;
import io.tamada.node.LastKnownConfig;
import io.tamada.platform.json.Json;
import io.tamada.platform.os.UnixUser;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.files.UnmanagedMarker;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.type.TypeReference;

/// Configures this machine as a node. All checks run first. Only then are files written and a
/// conflicting server stopped.
record NewNode(NodeService service, ProgressList progress, Obstacles obstacles) {

    private static final int PASSWORD_ATTEMPTS = 3;

    /// @param servers the PostgreSQL servers of the other members.
    /// @param config the dynamic configuration of the cluster.
    /// @param steps null for a witness.
    record PreparedNode(
            NodeDraft draft,
            List<HostPort> servers,
            ClusterConfig config,
            @Nullable SetupSteps steps) {}

    /// A server that was running on the port before.
    record ExistingServer(LocalServer server, RunningServer.ServerFacts facts) {}

    PreparedNode prepare(SetupPrompts questions)
            throws CommandException, IOException, InterruptedException {
        SetupOptions options = questions.options();
        if (options.witness) {
            return prepareWitness(questions);
        }
        Path found = PathCheck.binaries(options.binDirectory);
        SetupSteps steps =
                options.extension.begin(
                        new SetupRun(
                                service.file(),
                                service::command,
                                questions.environment(),
                                questions.dialogue(),
                                progress,
                                obstacles));
        if (options.restores()) {
            String name = steps.findCluster(options.cluster, options.data);
            options.cluster = name;
            if (options.binDirectory == null) {
                found = steps.chooseBinaries(name, options.data, found);
            }
        }
        LocalServer server = LocalServer.on(questions.options().port, found);
        ExistingServer existing =
                server == null ? null : new ExistingServer(server, server.facts());
        NodePlan plan =
                questions.plan(
                        server == null || options.restores() || options.isStandbyRegion()
                                ? null
                                : server.data(),
                        existing != null && existing.facts().used());
        steps.prompt(plan.data(), plan.isOriginal(), plan.takesOver());
        progress.begin(
                plan.isOriginal()
                        ? "Checking this machine"
                        : "Checking this machine and the cluster");
        MachineCheck.tools(plan);
        steps.checkPrograms(found);
        if (existing != null) {
            MachineCheck.server(plan, existing.server(), existing.facts());
        }
        if (options.restores()) {
            steps.checkDirectories(plan.data());
        } else if (!plan.takesOver()) {
            MachineCheck.emptyDirectory(plan.data());
        }
        UnixUser owner = checkPaths(plan, found);
        new NetworkCheck(plan, obstacles).address();

        try (CaCertificate ca = CaCertificate.derive(plan.secret(), plan.cluster())) {
            // The first node of a standby region is checked against the cluster that it follows.
            RunningCluster cluster =
                    plan.isOriginal()
                            ? null
                            : RunningCluster.find(
                                    options.standbyOf == null
                                            ? plan
                                            : plan.withOthers(
                                                    SetupPrompts.items(options.standbyOf)),
                                    ca);
            Path binDirectory =
                    cluster == null || questions.options().binDirectory != null
                            ? found
                            : cluster.binaries(found);
            if (!binDirectory.equals(found)) {
                PathCheck.reachable(
                        "--bin-dir", binDirectory.resolve("postgres"), owner, obstacles);
            }
            if (cluster != null && !plan.isFirst()) {
                plan = cluster.adopt(plan, service, obstacles);
                new NetworkCheck(plan, obstacles).addressAmong(cluster.hosts());
            }
            NetworkCheck network = new NetworkCheck(plan, obstacles);
            network.distinctPorts();
            network.usablePorts(existing != null, owner);
            MachineCheck.pooler(plan, obstacles);

            Path sockets = sockets(plan, owner);
            Drafting drafting =
                    (one, change) ->
                            NodeDraft.of(
                                    one,
                                    SharedMemorySetting.addedTo(
                                            change.apply(
                                                    config(one, binDirectory, sockets, existing)),
                                            owner),
                                    questions.environment(),
                                    ca.directory());
            NodeDraft draft = drafting.draft(plan);
            if (!plan.etcd().isEmpty()) {
                MachineCheck.externalEtcd(
                        plan,
                        draft.store(),
                        cluster != null && !plan.isFirst() && !cluster.hosts().isEmpty());
            }
            if (cluster != null) {
                var trial = new LoginTrial(cluster, ca, PathCheck.major(binDirectory), obstacles);
                draft = withAcceptedPasswords(draft, drafting, trial, questions);
            }
            ClusterConfig known = cluster == null ? null : cluster.config();
            ProvidedData data =
                    steps.prepare(draft.settings(), binDirectory, owner, ca.pem(), known);
            if (data != null) {
                draft = withRestoredConfig(plan, drafting, data);
            } else if (options.isStandbyRegion()) {
                draft = asStandbyRegion(draft.plan(), drafting, questions.environment());
            }
            install(draft, ca.pem(), owner, existing);
            steps.configured(plan.data());
            return new PreparedNode(
                    draft,
                    cluster == null ? List.of() : cluster.servers(),
                    known == null || plan.isFirst() ? LastKnownConfig.of(draft.settings()) : known,
                    steps);
        }
    }

    /// A witness needs neither PostgreSQL nor access to the backups.
    private PreparedNode prepareWitness(SetupPrompts questions)
            throws CommandException, IOException, InterruptedException {
        NodePlan plan = questions.plan(null, false).withPooling(false);
        if (!plan.etcd().isEmpty()) {
            throw CommandException.invalid(
                    "--witness",
                    "an external etcd",
                    "managed etcd; with an external etcd, two database nodes fail over without a witness");
        }
        progress.begin("Checking this machine and the cluster");
        MachineCheck.tools(plan);
        MachineCheck.emptyDirectory(plan.data());
        UnixUser owner = checkPaths(plan, null);
        new NetworkCheck(plan, obstacles).address();
        try (CaCertificate ca = CaCertificate.derive(plan.secret(), plan.cluster())) {
            RunningCluster cluster = RunningCluster.find(plan, ca);
            plan = cluster.adopt(plan, service, obstacles).withPooling(false);
            NetworkCheck network = new NetworkCheck(plan, obstacles);
            network.addressAmong(cluster.hosts());
            network.distinctPorts();
            network.usablePorts(/* hasServer= */ true, owner);
            Drafting drafting =
                    (one, _) -> {
                        Map<String, Object> config = NodeConfig.ofWitness(one);
                        NodeConfig.addLogDirectory(config, one, service);
                        return NodeDraft.of(one, config, questions.environment(), ca.directory());
                    };
            NodeDraft draft =
                    withAcceptedPasswords(
                            drafting.draft(plan),
                            drafting,
                            new LoginTrial(cluster, ca, 0, obstacles),
                            questions);
            if (owner == null && NodeFile.isRoot()) {
                owner = WitnessMachine.createUser(progress::message);
            }
            install(draft, ca.pem(), owner, WitnessMachine.unusedServer(questions.options()));
            return new PreparedNode(
                    draft,
                    cluster.servers(),
                    Objects.requireNonNullElse(cluster.config(), ClusterConfig.DEFAULTS),
                    null);
        }
    }

    /// A dynamic configuration that cannot be used must not waste a restore that has taken hours.
    private NodeDraft withRestoredConfig(NodePlan plan, Drafting drafting, ProvidedData data)
            throws CommandException, IOException {
        NodeDraft draft;
        try {
            draft = drafting.draft(plan, file -> RestoredConfig.appliedTo(file, plan, data));
        } catch (CommandException refused) {
            obstacles.warn(
                    "the dynamic configuration in %s cannot be used, so the cluster gets the initial settings of a new one:%n%s"
                            .formatted(data.configFile(), refused.getMessage()));
            var initial =
                    new ProvidedData(null, data.configFile(), data.hbaFile(), data.parameters());
            draft = drafting.draft(plan, file -> RestoredConfig.appliedTo(file, plan, initial));
        }
        if (!plan.pooling() && LastKnownConfig.of(draft.settings()).pooling().enabled()) {
            MachineCheck.pooler(plan.withPooling(true), obstacles);
        }
        return draft;
    }

    private NodeDraft asStandbyRegion(NodePlan plan, Drafting drafting, Map<String, String> fetched)
            throws CommandException, IOException {
        Map<String, Object> config =
                Json.checked(() ->
                        ApiJson.MAPPER.readValue(
                                fetched.get(JoinToken.STANDBY_CONFIG),
                                new TypeReference<Map<String, Object>>() {}));
        var source = new ProvidedData(config, service.file(), "", Map.of());
        NodeDraft draft =
                drafting.draft(plan, file -> RestoredConfig.appliedTo(file, plan, source));
        MachineCheck.pooler(
                plan.withPooling(LastKnownConfig.of(draft.settings()).pooling().enabled()),
                obstacles);
        return draft;
    }

    private interface Drafting {
        NodeDraft draft(NodePlan plan, UnaryOperator<Map<String, Object>> change)
                throws CommandException, IOException;

        default NodeDraft draft(NodePlan plan) throws CommandException, IOException {
            return draft(plan, UnaryOperator.identity());
        }
    }

    /// @return the user that the agent will run as; null if that is the caller.
    private @Nullable UnixUser checkPaths(NodePlan plan, @Nullable Path binDirectory)
            throws CommandException, IOException {
        PathCheck.output(service.file(), plan.data(), plan.takesOver(), obstacles);
        PathCheck.writable("--data-dir", plan.data());
        PathCheck.writable("--data-dir", NodeDirectory.of(plan.data()).path());
        UnixUser owner = NodeFile.ownerOf(plan.data());
        if (owner == null && NodeFile.isRoot() && !plan.options().witness) {
            throw CommandException.invalid(
                    "--data-dir",
                    "no user postgres",
                    "a directory owned by the user that PostgreSQL will run as");
        }
        MachineCheck.reachableFor(owner);
        PathCheck.reachable("--data-dir", plan.data(), owner, obstacles);
        if (binDirectory != null) {
            PathCheck.reachable("--bin-dir", binDirectory.resolve("postgres"), owner, obstacles);
        }
        PathCheck.reachable("--output", service.file(), owner, obstacles);
        return owner;
    }

    private Map<String, Object> config(
            NodePlan plan, Path binDirectory, Path sockets, @Nullable ExistingServer existing) {
        Map<String, Object> config =
                plan.takesOver() && existing != null
                        ? NodeConfig.takingOver(plan, existing.facts(), sockets)
                        : NodeConfig.of(plan, binDirectory, sockets);
        NodeConfig.addLogDirectory(config, plan, service);
        return config;
    }

    /// Tests the logins, and prompts for the passwords that the cluster rejects.
    private NodeDraft withAcceptedPasswords(
            NodeDraft first, Drafting drafting, LoginTrial trial, SetupPrompts questions)
            throws CommandException, IOException {
        NodeDraft draft = first;
        for (int attempt = 0; ; attempt++) {
            List<ClusterAccount> rejected = trial.rejected(draft.settings());
            if (rejected.isEmpty()) {
                return draft;
            }
            if (questions.dialogue() == null || attempt == PASSWORD_ATTEMPTS) {
                throw LoginTrial.refusal(rejected, draft.settings());
            }
            progress.breakLine();
            NodePlan plan = draft.plan();
            for (ClusterAccount account : rejected) {
                plan = questions.promptAgain(plan, account, account.user(draft.settings()));
            }
            draft = drafting.draft(plan);
        }
    }

    private void install(
            NodeDraft draft, String ca, @Nullable UnixUser owner, @Nullable ExistingServer existing)
            throws CommandException, IOException {
        NodePlan plan = draft.plan();
        progress.begin("Writing " + service.file());
        NodeDirectory node = NodeDirectory.of(plan.data());
        NodeFile.privateDirectory(node.path(), owner);
        NodeFile.privateDirectory(node.tls(), owner);
        NodeFile.privateDirectory(plan.data(), owner);
        // The agent keeps this file, so the node and the public copy have the same bytes.
        CaCertificate.publish(node.caCertificate(), ca);
        UnixUser.giveTo(owner, node.caCertificate());
        if (owner != null) {
            publicDirectory(service.file().getParent());
        }
        NodeFile.write(service.file(), draft.text(), owner);
        CaCertificate.publish(DcsOptions.caCertificateOf(service.file()), ca);
        progress.done();
        if (existing != null) {
            replace(existing, plan);
        }
        for (Path start :
                DistributionServers.inTheWay(DistributionServers.USUAL, draft.settings())) {
            // This server is stopped now, but would compete with the node at the next boot.
            if (service.unit() != null && Files.isWritable(start)) {
                LocalServer.preventStartAtBoot(start, progress::message);
            } else {
                obstacles.warn(
                        "the systemd unit postgresql will start a second server on this"
                                + " port at boot; to prevent that, run: echo manual >"
                                + ShellWord.of(start));
            }
        }
        Files.deleteIfExists(node.begin());
        if (plan.isFirst() && plan.etcd().isEmpty()) {
            Files.createFile(node.begin());
        }
        service.installUnit(progress::message);
        service.runAs(owner);
        UnitSafeguards.install(service, List.of(plan.data()), progress::message);
    }

    private void replace(ExistingServer existing, NodePlan plan) throws IOException {
        LocalServer server = existing.server();
        server.takeFromSystem(NodeConfig.directory(existing.facts()), progress::message);
        if (plan.takesOver()) {
            Files.deleteIfExists(new UnmanagedMarker(server.data()).file());
            server.createRole(
                    plan.superuser(), "SUPERUSER", plan.password(ClusterAccount.SUPERUSER));
            server.createRole(
                    NodePlan.REPLICATOR, "REPLICATION", plan.password(ClusterAccount.REPLICATION));
            progress.message(
                    "Took over the PostgreSQL server in %s, and created the roles %s and %s."
                            .formatted(server.data(), plan.superuser(), NodePlan.REPLICATOR));
        } else {
            server.stop();
            progress.message(
                    "Stopped the empty PostgreSQL server in %s, which %s. Its files are kept."
                            .formatted(
                                    server.data(),
                                    plan.options().witness
                                            ? "a witness does not need"
                                            : "was using the port"));
        }
    }

    /// Returns the default socket directory of `psql`, if the server may write there. Nodes that
    /// share a machine each get their own directory.
    static Path sockets(NodePlan plan, @Nullable UnixUser owner) throws CommandException {
        Path directory =
                plan.listen().equals("*")
                        ? LocalServer.SOCKETS.stream()
                                .filter(usual -> PathCheck.permits(owner, "-w", usual))
                                .findFirst()
                                .orElse(plan.data())
                        : NodeDirectory.of(plan.data()).path();
        PathCheck.socket("PostgreSQL", directory, plan.options().port);
        return directory;
    }

    /// Creates the missing directories so that the agent's user can enter them, whatever root's
    /// umask is.
    private static void publicDirectory(@Nullable Path path) throws IOException {
        if (path != null && Files.notExists(path)) {
            publicDirectory(path.getParent());
            Files.setPosixFilePermissions(
                    Files.createDirectory(path), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
