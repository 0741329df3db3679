package io.tamada.chaos.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/// Treats the cluster of `.env.example` as a small host does, while a client writes through the
/// proxy and the poolers.
@EnabledIfSystemProperty(named = "tamada.containers", matches = "true")
class ComposeFaultsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final String LIMITS =
            """
            x-small: &small
              mem_limit: 512m
              memswap_limit: 512m
              stop_grace_period: 10s
              environment:
                {TAMADA_TUNING_MEMORY: "", POOLING_ENABLED: "true", POSTGRES_DB: shop, POSTGRES_USER: shop, POSTGRES_PASSWORD: "%s"}
            services:
              node1: *small
              node2: *small
              node3: *small
              proxy: {environment: {PROXY_TO_POOLERS: "true"}}
            networks:
              default: {ipam: {config: [{subnet: %s}]}}
            """;

    @Test
    void noAcknowledgedRowIsLost(@TempDir Path directory) throws Exception {
        Path limits = directory.resolve("limits.yaml");
        Files.writeString(limits, LIMITS.formatted(Sql.PASSWORD, "10.231.1.0/24"));
        try (Compose compose = new Compose("three-node.yaml", "backup.yaml", limits.toString())) {
            compose.useTemplate();
            compose.run("up", "--no-build", "--detach");
            compose.awaitFailoverReadiness();
            try (SteadyWriter writer =
                    SteadyWriter.beginAs(
                            "shop", () -> List.of("127.0.0.1:" + compose.writes()), TIMEOUT)) {
                compose.inside(
                        compose.leader(),
                        "sh",
                        "-ec",
                        "pgbench -U postgres -qi -s 30 shop; pgbench -U postgres -c 20 -T 20 shop");
                report("a load that exceeds the memory", compose, writer);
                assertThat(compose.inside(compose.leader(), "tamada", "list", "-f", "tsv"))
                        .containsPattern("running\t1\\b");

                String former = compose.leader();
                compose.run("stop", former);
                assertThat(compose.run("ps", "--all", former)).contains("Exited (0)");
                writer.awaitWrite(TIMEOUT, compose::logs);
                compose.run("start", former);
                report("the leader stopped within 10 s", compose, writer);

                compose.run("down");
                Files.writeString(limits, LIMITS.formatted(Sql.PASSWORD, "10.231.2.0/24"));
                compose.run("up", "--no-build", "--detach");
                report("down, and up with new addresses", compose, writer);
                assertThat(compose.inside("node1", "hostname", "-i")).startsWith("10.231.2.");

                assertThat(writer.end()).as("the acknowledged rows that are lost").isEmpty();
                assertThat(writer.systems()).hasSize(1);
            }
        }
    }

    private static void report(String step, Compose compose, SteadyWriter writer) {
        writer.awaitWrite(TIMEOUT, compose::logs);
        compose.awaitFailoverReadiness();
        System.out.printf(
                "compose: %s: interrupted for %d ms, %d rows%n",
                step, writer.longestGap().toMillis(), writer.writes());
        writer.forgetGaps();
    }
}
