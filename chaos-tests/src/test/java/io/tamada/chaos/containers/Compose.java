package io.tamada.chaos.containers;

import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.platform.os.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// One of the compose files, as a person uses it.
final class Compose implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Path directory =
            Objects.requireNonNull(AgentProgram.launcher().getParent()).resolve("compose");
    private final List<String> files;
    private final int writes = FreePorts.next();
    private final int reads = FreePorts.next();
    private String clusterSecret = "only for the tests of containers";

    private boolean template;

    /// @param files a compose file, and any files that override it.
    Compose(String... files) {
        this.files = List.of(files);
    }

    /// Where a proxy takes writes, if the file lets that be chosen.
    int writes() {
        return writes;
    }

    /// Sets the variable for the containers that are created from now on.
    void useClusterSecret(String secret) {
        clusterSecret = secret;
    }

    /// Uses the values of `.env.example`, as a new user does.
    void useTemplate() {
        template = true;
    }

    Path directory() {
        return directory;
    }

    int reads() {
        return reads;
    }

    /// @return what it prints.
    String run(String... arguments) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "env",
                                "POSTGRES_SUPERUSER_PASSWORD=" + Sql.PASSWORD,
                                "POSTGRES_REPLICATION_PASSWORD=" + Sql.REPLICATION_PASSWORD,
                                "CLUSTER_SECRET=" + clusterSecret,
                                "PRIMARY_PORT=" + writes,
                                "STANDBY_PORT=" + reads,
                                "docker",
                                "compose",
                                "-p",
                                "tamadatest"));
        line.addAll(template ? List.of("--env-file", ".env.example") : List.of());
        files.forEach(file -> line.addAll(List.of("-f", file)));
        line.addAll(List.of(arguments));
        return Launched.run(Launched.As.CALLER, directory, TIMEOUT, line);
    }

    String inside(String service, String... command) {
        List<String> line = new ArrayList<>(List.of("exec", "-T", service));
        line.addAll(List.of(command));
        return run(line.toArray(String[]::new));
    }

    String logs() {
        return run("logs", "--tail", "20");
    }

    /// What goes wrong is told in the place of an answer.
    static String peek(Supplier<String> question) {
        try {
            return question.get();
        } catch (AssertionError refused) {
            return "error: " + refused.getMessage();
        }
    }

    /// Looks as a new client does, through the proxy.
    void awaitPrimary() {
        Duration _ =
                Await.until(
                        "a primary behind the proxy",
                        TIMEOUT,
                        () -> Sql.peek(writes, "SELECT pg_is_in_recovery()").equals("f"),
                        () -> Sql.peek(writes, "SELECT 1") + logs());
    }

    /// @param service of a node that can be asked.
    void awaitMembers(String service, int count) {
        Duration _ =
                Await.until(
                        count + " members that stream, but for the leader",
                        TIMEOUT,
                        () ->
                                peek(() -> inside(service, "tamada", "list", "-f", "tsv"))
                                                .lines()
                                                .filter(line -> line.contains("streaming"))
                                                .count()
                                        == count - 1,
                        () -> peek(() -> inside(service, "tamada", "list")) + logs());
    }

    /// Waits until the three nodes of `.env.example` can lose their leader.
    void awaitFailoverReadiness() {
        Supplier<String> list = () -> peek(() -> inside("node1", "tamada", "list"));
        Duration _ =
                Await.until(
                        "two quorum standbys and three voters",
                        TIMEOUT,
                        () -> {
                            String members = list.get();
                            return members.lines()
                                                    .filter(it ->
                                                            it.matches(
                                                                    ".*Quorum Standby.*streaming.*"))
                                                    .count()
                                            == 2
                                    && !members.contains("cannot tolerate a node failure");
                        },
                        () -> list.get() + logs());
    }

    /// Returns the service of `three-node.yaml` that runs the primary.
    String leader() {
        return Stream.of("node1", "node2", "node3")
                .filter(this::isLeader)
                .findFirst()
                .orElseThrow();
    }

    boolean isLeader(String service) {
        String request = "curl -s -o /dev/null -w %{http_code} http://localhost:8008/primary";
        return peek(() -> inside(service, "sh", "-c", request)).endsWith("200");
    }

    @Override
    public void close() {
        run("down", "--volumes", "--timeout", "20");
    }
}
