package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FreePorts;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Nodes that `tamada setup` creates on one machine. Node N has the address 127.0.0.N, and all
/// nodes have the same ports. Commands are typed into a shell, as an operator types them.
public final class SetupNodes implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_NODES = 9;

    public final int postgres = FreePorts.next();
    public final int api = FreePorts.next();
    final int pooler = FreePorts.pair();
    public final Path place;

    private final Path binDirectory;
    private final Path launcher;
    private int commands;
    private int firstClusterPort;

    public record Result(int code, String output) {

        public String lastLine() {
            return output.lines().toList().getLast().strip();
        }
    }

    public SetupNodes() {
        this(TestBinaries.POSTGRES);
    }

    public SetupNodes(Path binDirectory) {
        this(binDirectory, AgentProgram.launcher());
    }

    /// @param launcher the `tamada` script of the build that creates and runs the nodes.
    public SetupNodes(Path binDirectory, Path launcher) {
        this.launcher = launcher;
        this.binDirectory = binDirectory;
        try {
            place = Files.createTempDirectory("tamada-setup");
            Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path file(int node) {
        return place.resolve("db" + node + ".yml");
    }

    public Path data(int node) {
        return place.resolve("db" + node + ", data");
    }

    /// Returns the options that differ from node to node.
    public String own(int node) {
        return " --yes --name db%d --address 127.0.0.%1$d --bin-dir %s --data-dir '%s' --output %s"
                .formatted(node, binDirectory, data(node), file(node));
    }

    /// Creates the cluster on node 1.
    public Result first(String options) {
        return first("", options);
    }

    /// @param variables assignments of environment variables for `tamada setup`.
    public Result first(String variables, String options) {
        return first(variables, "--ttl 20", options);
    }

    /// Creates the cluster with the short lease of a real installation.
    public Result firstWithDefaultTtl(String options) {
        return first("", "", options);
    }

    private Result first(String variables, String ttlOption, String options) {
        return run(
                variables
                        + " tamada setup %s --port %d --api-port %d --etcd-port %d --pooler-port %d %s"
                                .formatted(
                                        ttlOption, postgres, api, FreePorts.pair(), pooler, options)
                        + own(1));
    }

    /// Creates a cluster of `count` nodes, in synchronous mode if it has a standby.
    void createCluster(int count) {
        String join = first(count > 1 ? "--synchronous on" : "").lastLine();
        for (int node = 2; node <= count; node++) {
            run(join + own(node));
        }
    }

    public Launched start(String line) {
        String functions =
                "tamada() { '%s' \"$@\"; }; PATH=%s:$PATH; "
                        .formatted(launcher, TestBinaries.POSTGRES);
        return Launched.start(
                Launched.As.CALLER,
                place,
                place.resolve("command" + ++commands + ".log"),
                Map.of("PGCONNECT_TIMEOUT", "10"),
                List.of("bash", "-c", functions + line));
    }

    Result attempt(String line) {
        Launched shell = start(line);
        return new Result(shell.exitWithin(TIMEOUT), shell.output());
    }

    /// @throws AssertionError if the command fails.
    public Result run(String line) {
        Result result = attempt(line);
        if (result.code() != 0) {
            throw new AssertionError(line + ": " + result);
        }
        return result;
    }

    /// Returns a command line that runs statements as the superuser.
    public String psql(int node, String... statements) {
        return client(node, "psql -XAtq -v ON_ERROR_STOP=1")
                + " -c \""
                + String.join("\" -c \"", statements)
                + "\"";
    }

    /// Returns a command line that connects a client program as the superuser. Every cluster has a
    /// new secret, so the password is read from the node's file.
    public String client(int node, String program) {
        String password =
                "$(grep -A1 ' superuser:' db%d.yml | sed -n 's/.*password: //p' | tr -d \"'\")"
                        .formatted(node);
        return "PGDATABASE=postgres PGPASSWORD=%s %s -h 127.0.0.%d -p %d -U postgres"
                .formatted(password, program, node, postgres);
    }

    /// Runs a command with the configuration file of a node, and returns its output.
    String tamada(int node, String arguments) {
        return run(commandLine(node, arguments)).output().strip();
    }

    /// Runs a command that takes longer than [#TIMEOUT], and returns its output.
    String operate(int node, String arguments, Duration timeout) {
        Launched command = start(commandLine(node, arguments));
        assertThat(command.exitWithin(timeout)).as(command.output()).isZero();
        return command.output();
    }

    /// Queries the data of a stopped node in single-user mode, and returns the only value.
    public String queryStopped(int node, String query) {
        String script =
                "echo \"$1\" | \"$2\" --single -F -D \"$3\" -c config_file=/dev/null postgres";
        return Launched.run(
                        Launched.As.POSTGRES,
                        place,
                        TIMEOUT,
                        List.of(
                                "sh",
                                "-c",
                                script,
                                "sh",
                                query,
                                binDirectory.resolve("postgres").toString(),
                                data(node).toString()))
                .replaceFirst("(?s).* 1: \\w+ = \"([^\"]*)\".*", "$1");
    }

    /// Returns the members as node 1 sees them, or a missing node if it does not respond.
    JsonNode members() {
        String request = "curl -sk --noproxy '*' https://127.0.0.1:%d/cluster".formatted(api);
        return ApiJson.parse(attempt(request).output()).path("members");
    }

    /// Returns the number of the node that is the leader.
    int leader() {
        return members()
                .valueStream()
                .filter(member -> member.path("role").asString("").equals("leader"))
                .mapToInt(member -> Integer.parseInt(member.path("name").asString("").substring(2)))
                .findFirst()
                .orElseThrow();
    }

    String agentLog(int node) {
        try {
            return Files.readString(Path.of(data(node) + ".tamada", "node/patroni.log"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void assertRefused(int node, String arguments, int code, String reason) {
        Result result = attempt(commandLine(node, arguments));
        assertThat(result.output()).contains(reason);
        assertThat(result.code()).isEqualTo(code);
    }

    private static String commandLine(int node, String arguments) {
        return "tamada -c db%d.yml %s".formatted(node, arguments);
    }

    /// Repeats a command until it succeeds.
    void await(String line) {
        await(line, Duration.ofMinutes(1));
    }

    public void await(String line, Duration timeout) {
        var _ =
                Await.value(
                        line,
                        timeout,
                        () -> {
                            Result result = attempt(line + " || { sleep 0.5; false; }");
                            return result.code() == 0
                                    ? new Await.Seen.Yes<>(result)
                                    : new Await.Seen.NotYet<>(result.output());
                        });
    }

    void edit(int node, UnaryOperator<String> change) throws IOException {
        Files.writeString(file(node), change.apply(Files.readString(file(node))));
    }

    public long agentPid(int node) {
        return findAgent(node).orElseThrow();
    }

    boolean hasAgent(int node) {
        return findAgent(node).isPresent();
    }

    private Optional<Long> findAgent(int node) {
        return Processes.withArgument(file(node).toString()).stream()
                .filter(pid -> Processes.title(pid).contains("io.tamada.cli.Main"))
                .filter(pid -> !Processes.title(pid).contains("tamada-init"))
                .findFirst();
    }

    /// Stops a node cleanly, as `systemctl stop` does.
    public void stop(int node) {
        Processes.withArgument(file(node).toString()).stream()
                .filter(pid -> Processes.title(pid).contains("tamada-init"))
                .forEach(TestSignal.TERM::to);
        Await.until(
                "node " + node + " to stop",
                TIMEOUT,
                () -> Processes.withArgument(file(node).toString()).isEmpty(),
                () -> Processes.withArgument(file(node).toString()).toString());
    }

    /// Kills a node and deletes all of its files, as if its machine were lost.
    void destroy(int node) throws IOException {
        Processes.withArgument(file(node).toString()).forEach(TestSignal.KILL::to);
        Processes.killInstance(data(node));
        Await.until(
                "the processes of node " + node + " to exit",
                TIMEOUT,
                () -> {
                    var left = Processes.withArgument(data(node).toString());
                    left.forEach(TestSignal.KILL::to);
                    return left.isEmpty();
                },
                () -> Processes.withArgument(data(node).toString()).toString());
        DurableFiles.deleteTree(data(node));
        DurableFiles.deleteTree(Path.of(data(node) + ".tamada"));
        Files.delete(file(node));
    }

    /// Lets these nodes run dedicated clusters, on ports that no other test uses.
    public void allowClusters(int... numbers) throws IOException {
        for (int node : numbers) {
            Launched.giveToPostgres(Files.createDirectory(clusters(node)));
        }
        tamada(1, "edit-config --force -s tamada.clusters.first_port=" + firstClusterPort());
    }

    /// Reserves the ports of the dedicated clusters when a test first needs them.
    synchronized int firstClusterPort() {
        if (firstClusterPort == 0) {
            firstClusterPort = FreePorts.block();
        }
        return firstClusterPort;
    }

    /// Returns the directory of a node's dedicated clusters.
    Path clusters(int node) {
        return Path.of(data(node) + ".clusters");
    }

    @Override
    public void close() throws IOException {
        // The agents come first, because they would start the other processes again.
        for (int node = 1; node <= MAX_NODES; node++) {
            Processes.withArgument(file(node).toString()).forEach(TestSignal.KILL::to);
        }
        Processes.withArgument(place + "/").forEach(TestSignal.KILL::to);
        for (int node = 1; node <= MAX_NODES; node++) {
            Processes.killInstance(data(node));
            if (Files.isDirectory(clusters(node))) {
                try (Stream<Path> entries = Files.list(clusters(node))) {
                    entries.filter(Files::isDirectory).forEach(Processes::killInstance);
                }
            }
        }
        DurableFiles.deleteTree(place);
    }
}
