package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.files.DurableFiles;
import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Machines prepared by `tamada setup`. Machine N has the address 127.0.0.N and the name dbN, and
/// all use the same ports. The test starts the agents, as systemd would.
final class TestMachines implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Map<Integer, Launched> agents = new TreeMap<>();
    private final int api = FreePorts.next();
    private final int postgres = FreePorts.next();
    private final int etcd = FreePorts.pair();
    private final Path place;
    private int commands;

    record Result(int code, String output) {}

    TestMachines() {
        try {
            place = Files.createTempDirectory("tamada-setup");
            Files.setPosixFilePermissions(place, PosixFilePermissions.fromString("rwxr-xr-x"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String host(int node) {
        return "127.0.0." + node;
    }

    int port() {
        return postgres;
    }

    Path home(int node) {
        return place.resolve("db" + node);
    }

    private String file(int node) {
        return home(node).resolve("tamada.yml").toString();
    }

    /// Runs `tamada setup` and starts the agent.
    void add(int node, String... options) throws IOException {
        Result setup = setup(node, options);
        assertThat(setup.code()).as(setup.output()).isZero();
        start(node);
    }

    Result setup(int node, String... options) throws IOException {
        Launched.giveToPostgres(Files.createDirectories(home(node)));
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "setup",
                                "--yes",
                                "--no-start",
                                "--name=db" + node,
                                "--address=" + host(node),
                                "--port=" + postgres,
                                "--api-port=" + api,
                                "--etcd-port=" + etcd,
                                "--superuser-password=" + Sql.PASSWORD,
                                "--data-dir=" + home(node).resolve("data"),
                                "--output=" + file(node)));
        line.addAll(List.of(options));
        return run(line);
    }

    Launched start(int node) {
        agents.put(node, launch("db" + node + ".log", List.of("agent", file(node))));
        return agent(node);
    }

    Launched agent(int node) {
        return Objects.requireNonNull(agents.get(node));
    }

    /// Runs a command on a machine.
    Result tamada(int node, String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.addAll(List.of("-c", file(node)));
        return run(line);
    }

    /// Runs a command that must succeed, and returns its output.
    String succeed(int node, String... arguments) {
        Result result = tamada(node, arguments);
        assertThat(result.code()).as(() -> result.output() + tails()).isZero();
        return result.output();
    }

    private Result run(List<String> arguments) {
        Launched command = launch("command" + commands++ + ".log", arguments);
        return new Result(command.exitWithin(TIMEOUT), command.output());
    }

    private Launched launch(String log, List<String> arguments) {
        List<String> line = new ArrayList<>(List.of(AgentProgram.launcher().toString()));
        line.addAll(arguments);
        return Launched.start(
                Launched.As.CALLER,
                place,
                place.resolve(log),
                Map.of("TAMADA_SECRET", "the-secret-of-this-test-cluster"),
                line);
    }

    /// Kills every process of a machine, the agent first, which would restart the others.
    void powerOff(int node) {
        agent(node).kill();
        Processes.withArgument(home(node) + "/").forEach(TestSignal.KILL::to);
        Processes.killInstance(home(node).resolve("data"));
    }

    /// The first value of the result, or the error.
    String query(int node, String sql) {
        try (Connection session = Sql.connect(host(node), postgres, 5);
                Statement statement = session.createStatement()) {
            if (!statement.execute(sql)) {
                return "done";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? String.valueOf(rows.getString(1)) : "no row";
            }
        } catch (SQLException e) {
            return "error: " + e.getMessage();
        }
    }

    void await(int node, String sql, String expected) {
        Await.until(
                "%s to return %s on db%d".formatted(sql, expected, node),
                TIMEOUT,
                () -> {
                    // Every attempt costs a login.
                    Await.pause(Duration.ofMillis(200));
                    return query(node, sql).equals(expected);
                },
                () -> query(node, sql) + tails());
    }

    /// Waits until `tamada node list` lists exactly these nodes, each as "NAME ROLE".
    void awaitMembership(int node, String... expected) {
        Await.until(
                "the nodes " + List.of(expected),
                TIMEOUT,
                () -> {
                    Await.pause(Duration.ofSeconds(1));
                    return membership(node).equals(List.of(expected));
                },
                () -> tamada(node, "membership").output() + tails());
    }

    private List<String> membership(int node) {
        return tamada(node, "membership")
                .output()
                .lines()
                .map(line -> line.split("\\s*\\|\\s*", -1))
                .filter(cells -> cells.length > 3 && cells[1].startsWith("db"))
                .map(cells -> cells[1] + " " + cells[3])
                .sorted()
                .toList();
    }

    /// Without systemd the agent writes its log beside the data directory.
    List<String> log(int node) {
        try (Stream<Path> files = Files.list(home(node).resolve("data.tamada/node"))) {
            List<String> lines = new ArrayList<>();
            for (Path file : files.filter(path -> path.toString().endsWith(".log")).toList()) {
                lines.addAll(Files.readAllLines(file));
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String tails() {
        StringBuilder text = new StringBuilder();
        for (int node : agents.keySet()) {
            List<String> log = log(node);
            text.append("\ndb").append(node).append(":\n");
            text.append(String.join("\n", log.subList(Math.max(0, log.size() - 25), log.size())));
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        agents.keySet().forEach(this::powerOff);
        DurableFiles.deleteTree(place);
    }
}
