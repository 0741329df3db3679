package io.tamada.cli.setup;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.command.PathCheck;
import io.tamada.config.DcsSettings;
import io.tamada.config.NodeDirectory;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.node.DepartureFiles;
import io.tamada.node.etcd.EtcdBinary;
import io.tamada.platform.os.UnixUser;
import io.tamada.platform.process.ShortCommand;
import io.tamada.postgres.RunningServer;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the requirements that must be met before `tamada setup` changes anything.
final class MachineCheck {

    private MachineCheck() {}

    static void tools(NodePlan plan) throws CommandException, InterruptedException {
        try {
            String _ = ShortCommand.run(List.of("openssl", "version"), "");
        } catch (IOException missing) {
            throw CommandException.invalid(
                    "PATH",
                    "no openssl",
                    "the openssl binary, which issues the certificates; install the"
                            + " package openssl");
        }
        try {
            if (plan.pooling()) {
                var _ = PgBouncerRelease.find(null);
            }
        } catch (IOException missing) {
            throw CommandException.usage("--pooling: " + missing.getMessage());
        }
        try {
            if (plan.etcd().isEmpty()) {
                var _ = EtcdBinary.find(System.getenv("PATH"));
            }
        } catch (IOException missing) {
            throw CommandException.usage(
                    missing.getMessage() + ", or specify an external etcd with --etcd");
        }
    }

    /// Checks that the server on the port can be taken over, or is empty and may be stopped.
    static void server(NodePlan plan, LocalServer server, RunningServer.ServerFacts facts)
            throws CommandException {
        String found = "a PostgreSQL server with the data directory " + server.data();
        if (Files.exists(server.data().resolve("patroni.dynamic.json"))) {
            throw CommandException.invalid(
                    "--port",
                    found + " that belongs to a cluster",
                    "a free port; to migrate a Patroni node, use --from-patroni FILE");
        }
        if (facts.standby()) {
            throw CommandException.invalid(
                    "--port",
                    found + " that is a standby",
                    "a free port; to take over this database, run setup on its primary");
        }
        if (facts.used() && !plan.takesOver()) {
            throw CommandException.invalid(
                    "--port",
                    found + " that has data",
                    "a free port; stop that server, or choose another port");
        }
    }

    /// Checks that the owner of the data can run Tamada, which fails if root has unpacked the
    /// tarball in its home directory.
    static void reachableFor(@Nullable UnixUser owner) throws CommandException {
        Path launcher = NodeService.launcher();
        try {
            String _ =
                    ShortCommand.run(ShortCommand.as(owner, "test", "-x", launcher.toString()), "");
        } catch (IOException closed) {
            throw CommandException.invalid(
                    launcher.toString(),
                    "a directory that the owner of the data directory cannot access",
                    "an installation in an accessible directory, such as /opt/tamada");
        }
    }

    /// An agent that finds no etcd, or another cluster there, would stop a server that it takes
    /// over.
    ///
    /// @param hasMembers whether the node named by `--join` has listed members.
    static void externalEtcd(NodePlan plan, DcsSettings settings, boolean hasMembers)
            throws CommandException {
        ClusterView view = DcsOptions.read(settings, plan.cluster()).view();
        if (plan.isFirst() && !(view.initialization() instanceof Initialization.Absent)) {
            throw CommandException.invalid(
                    "--cluster",
                    plan.cluster() + ", which already exists in that etcd",
                    "a new cluster name, or --join to add this node to that cluster");
        }
        if (hasMembers && view.members().isEmpty()) {
            throw CommandException.invalid(
                    "--etcd",
                    "an etcd in which the cluster %s has no members".formatted(plan.cluster()),
                    "the etcd and the namespace that the other nodes use");
        }
    }

    static void emptyDirectory(Path data) throws CommandException, IOException {
        if (Files.notExists(data)) {
            return;
        }
        if (Files.isDirectory(data)) {
            try (Stream<Path> entries = Files.list(data)) {
                if (entries.findAny().isEmpty()) {
                    return;
                }
            }
        }
        refuseDepartedNode(data);
        throw CommandException.invalid(
                "--data-dir",
                "existing files in " + data,
                "an empty directory; to take over an existing server, start it and"
                        + " specify its port with --port");
    }

    /// A node that has left its cluster keeps its files, and rejoins without `setup`.
    static void refuseDepartedNode(Path data) throws CommandException {
        String departure = new DepartureFiles(NodeDirectory.of(data).path()).whyNotStart();
        if (departure != null) {
            throw CommandException.usage(departure);
        }
    }

    /// A node without PgBouncer can still be a standby, so on a joining node that is a warning.
    static void pooler(NodePlan plan, Obstacles obstacles) throws CommandException {
        if (!plan.pooling()) {
            return;
        }
        Path directory =
                InstanceSettings.stateDirectoryOf(plan.data()).resolve("pooler/read-write");
        PathCheck.socket("PgBouncer", directory, plan.options().poolerPort);
        try {
            var _ = PgBouncerRelease.find(null);
        } catch (IOException missing) {
            obstacles.warn(
                    "the cluster uses connection pooling, but this node's poolers cannot start: "
                            + missing.getMessage());
        }
    }
}
