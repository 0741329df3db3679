package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Launched;
import io.tamada.chaos.cluster.Sql;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// What operators do to the cluster of a compose file.
@EnabledIfSystemProperty(named = "tamada.containers", matches = "true")
class ComposeTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void threeNodesBecomeAClusterThatGrowsShrinksAndOutlivesItsContainers() throws Exception {
        try (Compose compose = new Compose("three-node.yaml")) {
            long began = System.nanoTime();
            compose.run("up", "--no-build", "--detach");
            compose.awaitPrimary();
            Duration cold = Duration.ofNanos(System.nanoTime() - began);
            System.out.printf("writable %s after docker compose up%n", cold);
            assertThat(cold)
                    .as("goal: 30 s on a machine of its own")
                    .isLessThan(Duration.ofSeconds(60));
            compose.awaitMembers("node1", 3);

            assertThat(
                            compose.inside(
                                    "node1",
                                    "patronictl",
                                    "-c",
                                    "/etc/patroni/patroni.yml",
                                    "list"))
                    .contains("Leader", "streaming");
            assertThat(compose.inside("node1", "psql", "-U", "postgres", "-Atc", "SELECT 6 * 7"))
                    .contains("42");
            assertThat(Sql.peek(compose.reads(), "SELECT pg_is_in_recovery()")).isEqualTo("t");

            List<String> volumes = volumes();
            compose.run("up", "--no-build", "--detach", "--scale", "node=2", "--no-recreate");
            compose.awaitMembers("node1", 5);
            compose.run("up", "--no-build", "--detach", "--no-recreate");
            compose.awaitMembers("node1", 3);
            assertThat(volumes()).as("no copies of the data stay behind").isEqualTo(volumes);

            Sql.execute(compose.writes(), "CREATE TABLE kept AS SELECT 42 AS n");
            // Nobody can remove temporary nodes that stop together with the cluster.
            compose.run("up", "--no-build", "--detach", "--scale", "node=2", "--no-recreate");
            compose.awaitMembers("node1", 5);
            assertThat(etcdMembers(compose)).isEqualTo(3);
            compose.run("down", "--timeout", "60");
            compose.run("up", "--no-build", "--detach");
            compose.awaitPrimary();
            assertThat(Sql.peek(compose.writes(), "SELECT n FROM kept")).isEqualTo("42");
            compose.awaitMembers("node1", 3);
            assertThat(etcdMembers(compose)).isEqualTo(3);
        }
    }

    private static long etcdMembers(Compose compose) {
        return compose.inside("node1", "tamada", "node", "list")
                .lines()
                .filter(line -> line.matches(".*\\b(voter|learner)\\b.*"))
                .count();
    }

    private static List<String> volumes() {
        return Launched.run(
                        Launched.As.CALLER,
                        Path.of("/"),
                        TIMEOUT,
                        List.of("docker", "volume", "ls", "--quiet"))
                .lines()
                .sorted()
                .toList();
    }
}
