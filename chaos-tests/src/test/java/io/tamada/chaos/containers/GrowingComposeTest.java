package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.chaos.cluster.AgentProgram;
import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import io.tamada.platform.os.FreePorts;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Takes `compose/growing.yaml` from stage 0 to stage 3 and back, while a client on the host
/// writes.
@Shipped
@Thorough
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class GrowingComposeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String PROJECT = "tamadatest-growing";

    @TempDir private Path directory = Path.of("/nonexistent");

    private final int writes = FreePorts.next();
    private final int reads = FreePorts.next();
    private final int pooled = FreePorts.next();
    private final int dashboard = FreePorts.next();

    private List<String> growing(String arguments) {
        List<String> line =
                new ArrayList<>(
                        List.of(
                                "env",
                                "COMPOSE_PROJECT_NAME=" + PROJECT,
                                "POSTGRES_SUPERUSER_PASSWORD=" + Sql.PASSWORD,
                                "POSTGRES_REPLICATION_PASSWORD=" + Sql.REPLICATION_PASSWORD,
                                "CLUSTER_SECRET=only for the tests of containers",
                                "PRIMARY_PORT=" + writes,
                                "STANDBY_PORT=" + reads,
                                "POOLER_PORT=" + pooled,
                                "DASHBOARD_PORT=" + dashboard,
                                AgentProgram.launcher()
                                        .resolveSibling("compose/growing.sh")
                                        .toString()));
        line.addAll(List.of(arguments.split(" ", -1)));
        return line;
    }

    private String run(List<String> line) {
        return Launched.run(Launched.As.CALLER, directory, TIMEOUT, line);
    }

    private String logs() {
        return run(growing("logs --tail 30"));
    }

    private void change(String node, String arguments, int stage) {
        assertThat(run(growing("exec -T %s tamada %s --yes".formatted(node, arguments))))
                .contains("The cluster is at stage " + stage)
                .doesNotContain("Not every step");
    }

    private void awaitResult(int port, String query, String expected) {
        Await.until(
                query + " to return " + expected,
                TIMEOUT,
                () -> Sql.peek(port, query).equals(expected),
                () -> Sql.peek(port, query) + logs());
    }

    private List<String> volumes() {
        return run(List.of("docker", "volume", "ls", "--quiet", "--filter", "name=" + PROJECT))
                .lines()
                .map(name -> name.replace(PROJECT + "_", ""))
                .toList();
    }

    @AfterEach
    void close() {
        run(growing("destroy"));
        assertThat(volumes()).isEmpty();
    }

    @Test
    void theClusterGrowsSurvivesNewContainersAndShrinks() throws SQLException {
        run(growing("up --no-build --detach"));
        Launched provisioner =
                Launched.start(
                        Launched.As.CALLER,
                        directory,
                        directory.resolve("serve.log"),
                        Map.of(),
                        growing("serve"));
        try (SteadyWriter writer =
                SteadyWriter.begin(() -> List.of("127.0.0.1:" + writes), TIMEOUT)) {
            grow();
            writer.awaitWrite(TIMEOUT, this::logs);

            run(growing("down"));
            run(growing("up --no-build --detach"));
            awaitResult(
                    writes,
                    "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'",
                    "2");
            writer.awaitWrite(TIMEOUT, this::logs);

            shrink();
            writer.awaitWrite(TIMEOUT, this::logs);
            assertThat(writer.end()).isEmpty();
            assertThat(writer.systems()).hasSize(1);
        } finally {
            provisioner.kill();
        }
    }

    private void grow() throws SQLException {
        change("node1", "expand pooling", 1);
        Sql.execute(writes, "CREATE ROLE app LOGIN PASSWORD 'app-secret'");
        change("node1", "expand replicas 1", 2);
        awaitResult(reads, "SELECT pg_is_in_recovery()", "t");
        change("node1", "expand ha --replication sync", 3);
        String pooler = "postgresql://app:app-secret@127.0.0.1:%d/postgres".formatted(pooled);
        assertThat(run(List.of("psql", "-XAtc", "SELECT pg_is_in_recovery()", pooler)).strip())
                .isEqualTo("f");
        String url = "http://127.0.0.1:%d/v1/topology".formatted(dashboard);
        assertThat(run(List.of("curl", "--silent", "--noproxy", "*", url)))
                .contains("\"stage\":3", "\"etcd_nodes\":3");
        assertThat(volumes()).containsExactly("node1", "node2", "node3");
    }

    private void awaitAccepted(String arguments) {
        List<String> plan = growing("exec -T node3 tamada %s --dry-run".formatted(arguments));
        Await.until(
                "the restarted cluster to accept " + arguments,
                TIMEOUT,
                () -> !Compose.peek(() -> run(plan)).startsWith("error: "),
                () -> Compose.peek(() -> run(plan)) + logs());
    }

    /// The first node leaves too, and must not come back with the next `up`.
    private void shrink() {
        // In synchronous mode, only the synchronous standby could become the primary.
        awaitAccepted("expand ha --replication async");
        change("node3", "expand ha --replication async", 3);
        awaitAccepted("shrink --keep node3");
        change("node3", "shrink --keep node3", 2);
        change("node3", "shrink", 1);
        change("node3", "shrink --grace 0s", 0);
        run(growing("up --no-build --detach"));
        assertThat(run(growing("ps --all --services")).lines())
                .containsExactlyInAnyOrder("node3", "proxy");
        assertThat(volumes()).containsExactly("node3");
    }
}
