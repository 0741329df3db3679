package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.chaos.Thorough;
import io.tamada.postgres.pooler.PgBouncerRelease;
import io.tamada.postgres.server.Sessions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/// What applications notice through the poolers.
@Tag("slow")
@Order(2)
@Isolated("it counts the errors that clients get until the agent has paused the pooler")
class PoolingTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration PACE = Duration.ofMillis(30);

    private TestCluster cluster;

    @BeforeEach
    void turnPoolingOn() throws SQLException {
        cluster =
                CLUSTERS.planned(ClusterPlan.threeNodes().withDcs("synchronous_mode", "quorum"))
                        .withPoolers();
        cluster.nodes()
                .forEach(node ->
                        node.editConfig(text ->
                                text.replaceFirst(
                                        "( *- )local all all trust",
                                        "$0\n$1host all +banned all reject")));
        cluster.start().proxy();
        TestNode leader = whole();
        PooledClients.createApplication(leader);
        Sql.execute(
                leader.postgresPort(),
                """
                CREATE ROLE expired LOGIN PASSWORD 'x' VALID UNTIL '2001-01-01';
                CREATE ROLE banned; CREATE ROLE outsider LOGIN PASSWORD 'x' IN ROLE banned\
                """);
        assertThat(leader.rest("/pooler").status()).isEqualTo(503);
        String reported = cluster.tamada("pooling", "on", "--pool-size", "4");
        assertThat(reported.contains("cannot pool prepared statements"))
                .as(reported)
                .isEqualTo(!PooledClients.PREPARES);
    }

    private TestNode whole() {
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        cluster.awaitSynchronousStandbys("quorum", 2, TIMEOUT);
        return leader;
    }

    private static Rest.RestResponse restart(TestNode node) {
        return Rest.command(node.restPort(), "POST", "/restart", "{}");
    }

    private static void execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        }
    }

    @Test
    void switchoverAndRestartsFailNoTransaction() throws SQLException {
        onlyApplicationsGetIn(whole().poolerPort());
        PooledClients clients =
                CLUSTERS.closing(new PooledClients())
                        .writing(cluster.proxy().pooledPort(), 3, PACE);
        cluster.nodes()
                .forEach(node ->
                        clients.writing(node.poolerPort(), 1, PACE)
                                .reading(node.poolerPort() + 1, PACE));
        clients.awaitAll(TIMEOUT);
        clients.takeFailures();

        try (Connection report = PooledClients.connect(whole().poolerPort())) {
            execute(report, "BEGIN; INSERT INTO orders VALUES (0)");
            // It is young at first, and the pause runs out over it; the second time nobody is
            // paused.
            assertThat(cluster.switchOver(whole()).body())
                    .contains("Switchover failed", "of app in app");
            assertThat(restart(whole()).body()).contains("restart failed", "idle in transaction");
            execute(report, "COMMIT");
        }
        assertThat(cluster.switchOver(whole()).body())
                .contains("Successfully")
                .containsPattern("that waited: [1-9], .* pause \\d+, stop \\d+");
        assertThat(restart(whole()).body())
                .contains("restarted successfully", "Pooled clients that waited");
        assertThat(restart(cluster.others(whole()).getFirst()).status()).isEqualTo(200);
        clients.awaitAll(TIMEOUT);
        assertThat(clients.takeFailures()).isEmpty();
        TestNode leader = whole();
        Await.until(
                "the poolers' metrics",
                TIMEOUT,
                () ->
                        leader.rest("/metrics")
                                .body()
                                .contains("pgbouncer_pools_client_waiting{database=\"app\""),
                () -> leader.rest("/pooler").body());

        cluster.tamada("pooling", "off", "--force");
        assertThat(Processes.withArgument(leader.dataDirectory() + ".tamada/pooler/")).isEmpty();
    }

    private static void onlyApplicationsGetIn(int port) throws SQLException {
        Map.of(
                        "postgres",
                        Sql.PASSWORD,
                        "replicator",
                        Sql.REPLICATION_PASSWORD,
                        "expired",
                        "x",
                        "outsider",
                        "x",
                        "app",
                        "wrong")
                .forEach((user, password) ->
                        assertThatThrownBy(() ->
                                        DriverManager.getConnection(
                                                "jdbc:postgresql://127.0.0.1:" + port + "/app",
                                                user,
                                                password))
                                .as(user)
                                .hasMessageFindingMatch(
                                        "no such user|login rejected|authentication failed"));
        try (Connection session =
                DriverManager.getConnection(
                        "jdbc:postgresql://127.0.0.1:" + (port + 1) + "/postgres",
                        "app",
                        PooledClients.PASSWORD)) {
            assertThat(Sessions.one(session, "SELECT count(*) FROM tamada_pooler_login('app')"))
                    .isEqualTo("0");
            assertThat(Sessions.one(session, "SHOW transaction_read_only")).isEqualTo("on");
        }
    }

    @Test
    void noClientHangsOnALeaderThatIsDeadOrSilent() throws SQLException, IOException {
        boolean sparesWaiting = PgBouncerRelease.find(PooledClients.PGBOUNCER).killsSingleClients();
        for (boolean silent : List.of(false, true)) {
            TestNode old = whole();
            TestNode survivor = cluster.others(old).getFirst();
            int port = survivor.poolerPort();
            cluster.tamada("pooling", "on");
            try (PooledClients clients = new PooledClients().writing(port, 12, PACE);
                    Connection idle = PooledClients.connect(port)) {
                clients.awaitAll(TIMEOUT);
                if (silent) {
                    old.agent().signal(TestSignal.STOP);
                    Processes.killGuard(old.dataDirectory());
                    Processes.ofInstance(old.dataDirectory()).forEach(TestSignal.STOP::to);
                } else {
                    old.killHard();
                    Await.until(
                            "the pause",
                            Duration.ofSeconds(3),
                            () -> isPaused(survivor),
                            () -> survivor.rest("/pooler").body());
                    // Until the pause, PgBouncer refuses each attempt of a client to log in again.
                    var _ = clients.takeFailures();
                }
                cluster.awaitPrimaryOtherThan(old, TIMEOUT);
                clients.awaitAll(Duration.ofSeconds(5));
                // The pool and its reserve have at most nine connections to the silent server.
                assertThat(clients.takeFailedTransactions())
                        .hasSizeLessThanOrEqualTo(silent && sparesWaiting ? 9 : 12);
                assertThat(clients.takeFailures()).hasSizeLessThanOrEqualTo(12);
                if (!silent || PooledClients.PREPARES) {
                    execute(idle, "INSERT INTO orders VALUES (0)");
                }
            }
            old.killHard();
            old.start();
        }
    }

    @Test
    void aPauseEndsWhateverBecomesOfTheAgentThatOrderedIt() {
        PooledClients clients = CLUSTERS.closing(new PooledClients());
        cluster.nodes().forEach(node -> clients.writing(node.poolerPort(), 1, PACE));
        for (String step : List.of("[T1110]", "[T1115]", "[T1120]", "[T1130]")) {
            TestNode old = whole();
            int before = old.agent().output().length();
            Thread.ofPlatform().daemon().start(() -> cluster.switchOver(old));
            Await.until(
                    step,
                    TIMEOUT,
                    () -> old.agent().output().indexOf(step, before) >= 0,
                    () -> old.agentTail(5));
            old.killAgent();
            TestNode next = cluster.awaitPrimaryOtherThan(old, TIMEOUT);
            for (TestNode other : cluster.others(old)) {
                Await.until(
                        "a pooler at " + next,
                        Duration.ofSeconds(5),
                        () ->
                                other.rest("/pooler")
                                        .body()
                                        .matches(".*\"serving\".*\"" + next + "\".*"),
                        () -> other.rest("/pooler").body());
            }
            assertThat(isPaused(old)).as(step).isFalse();
            old.start();
            clients.awaitAll(TIMEOUT);
        }
        assertThat(clients.takeFailures()).noneMatch(failure -> failure.contains("read-only"));

        TestNode hanging = cluster.others(whole()).getFirst();
        Rest.command(
                hanging.restPort(),
                "POST",
                "/pooler",
                "{\"step\": \"pause\", \"member\": \"" + whole() + "\"}");
        hanging.agent().signal(TestSignal.STOP);
        assertThat(isPaused(hanging)).isTrue();
        clients.awaitAll(Duration.ofSeconds(8));

        crashBetweenKillAndResume(hanging);
        hanging.start();
        clients.awaitAll(TIMEOUT);
    }

    /// KILL disconnects the clients of a database, and leaves that database paused.
    private static void crashBetweenKillAndResume(TestNode node) {
        node.killAgent();
        Standalone.run(
                node,
                "psql",
                "-c",
                "KILL app",
                "host=%s.tamada/pooler port=%d user=pgbouncer"
                        .formatted(node.dataDirectory(), node.poolerPort()));
    }

    /// By the last word of its own log.
    private static boolean isPaused(TestNode node) {
        try {
            String log =
                    Files.readString(
                            Path.of(
                                    node.dataDirectory()
                                            + ".tamada/pooler/read-write/pgbouncer.log"));
            return log.lastIndexOf("PAUSE command")
                    > Math.max(log.lastIndexOf("RESUME command"), log.lastIndexOf("got SIGUSR2"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Test
    @Thorough
    void everyDrillReportsAndLeavesNothingBehind() {
        assertThatThrownBy(() -> drill(cluster.others(whole()).getFirst(), "server"))
                .hasMessageContaining("must run on the node of");
        for (String what : List.of("switchover", "restart", "server", "node")) {
            String report = drill(whole(), what);
            System.out.println(report);
            assertThat(cluster.directory().resolve(what + ".md"))
                    .content()
                    .containsPattern("direct . \\d+ ms . [1-9] . 0 ")
                    .containsPattern(
                            "pooled . \\d+ ms . "
                                    + (what.matches("server|node") ? "\\d" : "0")
                                    + " . 0 ");
        }
        assertThat(Sql.peek(whole().postgresPort(), "SELECT to_regrole('tamada_drill')"))
                .isEqualTo("null");
    }

    private String drill(TestNode on, String what) {
        return cluster.tamada(
                "drill", what, "--force", "-c", on.configFile().toString(), "-o", what + ".md");
    }
}
