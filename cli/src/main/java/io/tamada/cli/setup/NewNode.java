package io.tamada.cli.setup;

import io.tamada.agent.settings.AgentSettings;
import io.tamada.agent.settings.NodeDirectory;
import io.tamada.agent.settings.YamlDocument;
import io.tamada.cli.common.DistributionServers;
import io.tamada.cli.common.StoreOptions;
import io.tamada.cli.common.StoreOptions.Failure;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.os.UnixUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes this machine a node: looks first, then writes the file and clears the way.
record NewNode(NodeService service, Consumer<String> out, Consumer<String> warnings) {

    NodePlan prepare(Questions questions) throws Failure, IOException, InterruptedException {
        Path programs = MachineCheck.programs(questions.options().programs);
        LocalServer server = LocalServer.on(questions.options().port, programs);
        RunningServer.Facts facts = server == null ? null : server.facts();
        NodePlan plan =
                questions.plan(
                        server == null ? null : server.data(), facts != null && facts.used());
        boolean takesOver = plan.isFirst() && plan.takenOver();
        MachineCheck.tools(plan);
        if (server != null && facts != null) {
            MachineCheck.server(plan, server, facts);
        }
        if (!takesOver) {
            MachineCheck.emptyDirectory(plan.data());
        }
        MachineCheck.ports(plan, server != null);
        if (!plan.isFirst()) {
            plan = plan.withOthers(MachineCheck.others(plan));
        }

        UnixUser owner = NodeFile.ownerOf(plan.data());
        if (owner == null && NodeFile.isRoot()) {
            throw Questions.wrong(
                    "--data-dir",
                    "no user postgres",
                    "a directory of the user that PostgreSQL is to run as");
        }
        MachineCheck.reachableFor(owner);
        Path node = NodeDirectory.of(plan.data()).path();
        directory(node, owner);
        directory(plan.data(), owner);
        AgentSettings settings =
                write(
                        takesOver && facts != null
                                ? NodeConfig.takingOver(plan, facts, sockets(plan))
                                : NodeConfig.of(plan, programs, sockets(plan)),
                        plan,
                        owner);
        if (server != null && facts != null) {
            server.takeFromSystem(NodeConfig.directory(facts), out);
            if (takesOver) {
                server.createRole(plan.superuser(), "SUPERUSER", plan.superuserPassword());
                server.createRole(NodePlan.REPLICATOR, "REPLICATION", plan.replicationPassword());
                out.accept(
                        "The server on %s is taken over; it has the new roles %s and %s."
                                .formatted(server.data(), plan.superuser(), NodePlan.REPLICATOR));
            } else {
                server.stop();
                out.accept(
                        "The empty server on %s had the port, and is stopped. Its files stay."
                                .formatted(server.data()));
            }
        }
        for (Path start :
                DistributionServers.inTheWay(DistributionServers.USUAL, settings.postgresql())) {
            warnings.accept(
                    "the unit postgresql will start a second server on this port at boot; cure: echo manual >"
                            + start);
        }
        Path begin = new NodeDirectory(node).begin();
        Files.deleteIfExists(begin);
        if (plan.isFirst() && plan.etcd().isEmpty()) {
            Files.createFile(begin);
        }
        service.installUnit(out);
        service.runAs(owner);
        return plan;
    }

    private AgentSettings write(Map<String, Object> config, NodePlan plan, @Nullable UnixUser owner)
            throws Failure, IOException {
        if (service.unit() == null) {
            config.put("log", Map.of("dir", NodeDirectory.of(plan.data()).path().toString()));
        }
        String text =
                GeneratedConfig.text(
                        GeneratedConfig.overlaid(
                                config, YamlDocument.ofEnvironment(System.getenv())),
                        List.of());
        Path trial = service.file().resolveSibling(service.file().getFileName() + ".new");
        NodeFile.write(trial, text, owner);
        try {
            StoreOptions written = StoreOptions.of(trial, null);
            AgentSettings settings = written.requireAgent();
            if (!plan.etcd().isEmpty()) {
                MachineCheck.externalEtcd(plan, written.settings());
            }
            Files.move(trial, service.file(), StandardCopyOption.REPLACE_EXISTING);
            out.accept("Wrote " + service.file() + ".");
            return settings;
        } finally {
            Files.deleteIfExists(trial);
        }
    }

    /// Where `psql` looks, if the server may write there. Nodes that share a machine have one each.
    private static Path sockets(NodePlan plan) {
        if (!plan.listen().equals("*")) {
            return NodeDirectory.of(plan.data()).path();
        }
        return LocalServer.SOCKETS.stream()
                .filter(Files::isWritable)
                .findFirst()
                .orElse(plan.data());
    }

    /// Makes a directory of the owner's alone, and those above it that are missing.
    private static void directory(Path path, @Nullable UnixUser owner) throws IOException {
        Path parent = path.getParent();
        if (parent != null && Files.notExists(parent)) {
            directory(parent, owner);
        }
        if (Files.notExists(path)) {
            Files.createDirectory(
                    path,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        if (owner != null) {
            Files.setAttribute(path, "unix:uid", owner.uid(), LinkOption.NOFOLLOW_LINKS);
            Files.setAttribute(path, "unix:gid", owner.gid(), LinkOption.NOFOLLOW_LINKS);
        }
    }
}
