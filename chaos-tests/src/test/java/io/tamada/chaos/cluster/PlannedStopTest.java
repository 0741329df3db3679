package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What a switchover, a restart and a failover wait for or refuse, and their overrides.
@Tag("slow")
class PlannedStopTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ClusterPlan TWO_NODES =
            ClusterPlan.threeNodes().withNodes(2).withTimes(10, 1, 4);

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void onlyPooledTransactionsDelayAStop() throws Exception {
        TestCluster cluster = CLUSTERS.planned(TWO_NODES).withPoolers().start();
        TestNode first = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        TestNode second = cluster.others(first).getFirst();
        PooledClients.createApplication(first);
        cluster.tamada("pooling", "on");

        try (Connection direct = Sql.connectWithoutTimeout(first.postgresPort())) {
            execute(direct, "BEGIN; SELECT pg_sleep(2.1)");
            assertThat(cluster.switchOver(first).body()).startsWith("Successfully");
        }
        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(second);

        // Through the pooler of the node that is not the leader.
        try (Connection pooled = PooledClients.connect(first.poolerPort())) {
            execute(pooled, "BEGIN; INSERT INTO orders VALUES (0); SELECT pg_sleep(2.1)");
            assertThat(cluster.switchOver(second).body())
                    .contains(
                            "Switchover failed", "of app in app", "--wait", "--abort-transactions");

            var cancelled = CompletableFuture.supplyAsync(() -> restart(second, "{\"wait\": 60}"));
            awaitWaiting(second);
            assertThat(
                            cluster.tamada(
                                    "flush", cluster.scope(), second.name(), "restart", "--force"))
                    .contains("cancelled the waiting restart");
            assertThat(cancelled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .startsWith("restart failed");

            var switched =
                    CompletableFuture.supplyAsync(
                            () -> cluster.tamada("switchover", "--force", "--wait", "1min"));
            awaitWaiting(second);
            execute(pooled, "COMMIT");
            assertThat(switched.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .contains("Successfully");
        }
        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(first);

        try (Connection pooled = PooledClients.connect(first.poolerPort())) {
            execute(pooled, "BEGIN; SELECT pg_sleep(2.1)");
            assertThat(restart(first, "{\"wait\": 1}"))
                    .contains("restart failed", "--abort-transactions");
            assertThat(
                            cluster.tamada(
                                    "restart",
                                    cluster.scope(),
                                    first.name(),
                                    "--force",
                                    "--abort-transactions"))
                    .contains("Success");
            assertThatThrownBy(() -> execute(pooled, "COMMIT")).isInstanceOf(SQLException.class);
        }
        cancelWhileThePoolersArePaused(cluster, cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT));
    }

    /// The pause budget is longer than the test waits, so the pause cannot end by expiring.
    private static void cancelWhileThePoolersArePaused(TestCluster cluster, TestNode leader)
            throws Exception {
        cluster.tamada("config", "edit", "--force", "-s", "tamada.pooling.pause_budget=30s");
        try (Connection pooled = PooledClients.connect(leader.poolerPort())) {
            execute(pooled, "BEGIN; SELECT 1");
            var switched =
                    CompletableFuture.supplyAsync(() ->
                            Rest.command(
                                    leader.restPort(),
                                    "POST",
                                    "/switchover",
                                    "{\"leader\": \"%s\", \"wait\": 60}".formatted(leader.name())));
            awaitPooler(leader, "paused", TIMEOUT);
            cluster.tamada("flush", cluster.scope(), "switchover", "--force");
            awaitPooler(leader, "serving", Duration.ofSeconds(15));
            execute(pooled, "COMMIT");
            execute(pooled, "SELECT 1");
            assertThat(switched.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).body())
                    .doesNotContain("Successfully");
        }
        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(leader);
    }

    private static void awaitPooler(TestNode node, String state, Duration timeout) {
        Await.until(
                "the pooler to be " + state,
                timeout,
                () -> node.rest("/pooler").body().contains("\"state\":\"" + state + "\""),
                () -> node.rest("/pooler").body());
    }

    @Test
    void aSwitchoverKeepsALogicalSlotThatWasJustCreated() throws SQLException {
        TestCluster cluster =
                CLUSTERS.planned(
                                TWO_NODES
                                        .withParameter("wal_level", "logical")
                                        .withParameter("wal_receiver_status_interval", "1s"))
                        .start();
        TestNode first = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        TestNode second = cluster.others(first).getFirst();
        Rest.command(
                first.restPort(),
                "PATCH",
                "/config",
                "{\"slots\": {\"feed\": {\"database\": \"postgres\", \"plugin\": \"test_decoding\"}}}");
        String created =
                "SELECT count(confirmed_flush_lsn) FROM pg_replication_slots WHERE slot_name = 'feed'";
        Await.until(
                "the slot",
                TIMEOUT,
                () -> Sql.peek(first.postgresPort(), created).equals("1"),
                () -> first.agent().tail(5));
        Sql.execute(first.postgresPort(), "CREATE TABLE t AS SELECT 'before the switchover'");

        assertThat(cluster.switchOver(first).body()).startsWith("Successfully");

        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isSameAs(second);
        assertThat(
                        Sql.column(
                                second.postgresPort(),
                                "SELECT data FROM pg_logical_slot_peek_changes('feed', NULL, NULL)"))
                .anyMatch(change -> change.contains("before the switchover"));
    }

    @Test
    void theLastLivingMemberIsPromotedWhenTheOperatorConfirms() {
        TestCluster cluster =
                CLUSTERS.planned(
                                ClusterPlan.threeNodes()
                                        .withNodes(2)
                                        .withDcs("failsafe_mode", "true"))
                        .start();
        TestNode first = cluster.awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        TestNode last = cluster.others(first).getFirst();
        last.stop(TIMEOUT);
        Await.until(
                last + " to leave the failsafe key",
                TIMEOUT,
                () -> !first.rest("/failsafe").body().contains(last.name()),
                () -> first.rest("/failsafe").body());
        first.stop(TIMEOUT);
        last.start();
        Await.until(
                last + " to refuse the election",
                TIMEOUT,
                () ->
                        last.rest("/patroni").body().contains("failsafe key")
                                && cluster.etcd()
                                        .value(cluster.key("members/" + last.name()))
                                        .contains("running"),
                () -> last.rest("/patroni").body());

        assertThat(
                        Rest.command(
                                        last.restPort(),
                                        "POST",
                                        "/failover",
                                        "{\"candidate\": \"" + last.name() + "\"}")
                                .body())
                .contains("failsafe key", "--former-primary-is-off");
        assertThat(
                        cluster.tamada(
                                "failover",
                                "--candidate",
                                last.name(),
                                "--force",
                                "--former-primary-is-off"))
                .contains("Successfully failed over");
        assertThat(cluster.awaitPrimaryOtherThan(first, TIMEOUT)).isSameAs(last);
    }

    private static void awaitWaiting(TestNode leader) {
        Await.until(
                "the request to wait",
                TIMEOUT,
                () -> leader.rest("/patroni").body().contains("waiting for long transactions"),
                () -> leader.rest("/patroni").body());
    }

    private static String restart(TestNode node, String body) {
        return Rest.command(node.restPort(), "POST", "/restart", body).body();
    }

    private static void execute(Connection session, String sql) throws SQLException {
        try (Statement statement = session.createStatement()) {
            statement.execute(sql);
        }
    }
}
