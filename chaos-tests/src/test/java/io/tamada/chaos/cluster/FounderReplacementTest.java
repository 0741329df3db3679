package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.postgres.server.Sessions;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The first container of a cluster keeps the variables with which it has created the cluster.
@Tag("slow")
class FounderReplacementTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// Connections between loopback addresses come from 127.0.0.1, so node 1 is not the founder.
    private static final int FOUNDER = 2;

    private static void startFounder(LoopbackNodes nodes) {
        nodes.set("MIN_NODES", "1");
        nodes.set("LOCATIONS", "127.0.0." + FOUNDER);
        nodes.start(FOUNDER);
    }

    @Test
    void aFounderThatHasLostItsVolumeJoinsItsFormerCluster() throws Exception {
        try (var nodes = new LoopbackNodes(Map.of())) {
            startFounder(nodes);
            Await.until("a primary", TIMEOUT, () -> nodes.isPrimary(FOUNDER), nodes::tails);
            try (Connection primary = nodes.connect(FOUNDER);
                    Statement statement = primary.createStatement()) {
                statement.execute("CREATE TABLE kept AS SELECT 42 AS a");
            }
            nodes.set("MIN_NODES", "3");
            nodes.set("LOCATIONS", "127.0.0.1,127.0.0.2,127.0.0.3");
            nodes.start(1);
            nodes.start(3);
            nodes.awaitHealthy(3, TIMEOUT);
            nodes.awaitVoters(3, TIMEOUT);

            nodes.loseVolume(FOUNDER);
            startFounder(nodes);

            Await.until(
                    "a server on the replaced node",
                    TIMEOUT,
                    () -> nodes.isPrimary(FOUNDER) || nodes.isStandby(FOUNDER),
                    nodes::tails);
            assertThat(nodes.isPrimary(FOUNDER)).as(nodes.tails()).isFalse();
            try (Connection standby = nodes.connect(FOUNDER)) {
                assertThat(Sessions.one(standby, "SELECT a FROM kept")).isEqualTo("42");
            }
            nodes.awaitHealthy(3, TIMEOUT);
        }
    }
}
