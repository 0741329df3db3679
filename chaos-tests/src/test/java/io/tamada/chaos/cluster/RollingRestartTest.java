package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Runs `tamada restart --rolling` on real clusters.
@Tag("slow")
class RollingRestartTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration PACE = Duration.ofMillis(30);

    @Test
    void failsNoPooledTransaction() throws SQLException {
        TestCluster cluster =
                CLUSTERS.planned(
                                ClusterPlan.threeNodes()
                                        .withDcs("synchronous_mode", "true")
                                        .withDcs("synchronous_mode_strict", "true"))
                        .withPoolers();
        cluster.start();
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        PooledClients.createApplication(leader);
        cluster.tamada("pooling", "on", "--pool-size", "4");
        PooledClients clients = CLUSTERS.closing(new PooledClients());
        cluster.nodes()
                .forEach(node ->
                        clients.writing(node.poolerPort(), 1, PACE)
                                .reading(node.poolerPort() + 1, PACE));
        clients.awaitAll(TIMEOUT);
        clients.takeFailures();
        Map<TestNode, String> before = startTimes(cluster);

        Launched command = startRollingRestart(cluster);

        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        clients.awaitAll(TIMEOUT);
        assertThat(clients.takeFailures()).isEmpty();
        assertThat(command.output())
                .contains(
                        "runs the operation",
                        "Switch over from " + leader + ": done",
                        "has succeeded");
        assertRestarted(cluster.nodes(), before);
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isNotSameAs(leader);
        assertThat(command.output())
                .as("the switchover has restarted the former leader")
                .doesNotContain("Restarting " + leader);
        JsonNode operation = latestOperation(leader);
        assertThat(
                        cluster.tamada(
                                "operation",
                                "show",
                                operation.path("id").asString(""),
                                "-f",
                                "json"))
                .contains("\"state\": \"succeeded\"");
        assertThat(leader.rest("/metrics").body())
                .contains(
                        "tamada_durable_operations_active{",
                        "tamada_durable_operations_finished_total{");
        Rest.RestResponse refused =
                Rest.command(
                        leader.restPort(),
                        "POST",
                        "/v1/operations",
                        "{\"kind\": \"rolling-restart\"}");
        assertThat(refused.json().path("code").asString(""))
                .isEqualTo("authentication_not_configured");
    }

    @Test
    void theRestApiStartsAndCancelsARestartOfAClusterWithADelayedStandby() throws SQLException {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2));
        TestNode leader = cluster.nodes().getFirst();
        TestNode delayed = cluster.nodes().getLast();
        cluster.nodes()
                .forEach(node ->
                        node.editConfig(text ->
                                text.replace(
                                        "restapi:\n",
                                        "restapi:\n  authentication: {username: admin, password: secret}\n")));
        delayed.editConfig(text ->
                text.replace(
                        "\npostgresql:\n",
                        "\ntags: {nofailover: true}\npostgresql:\n  recovery_conf: {recovery_min_apply_delay: 1h}\n"));
        cluster.start().awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        Sql.execute(leader.postgresPort(), "CREATE TABLE late AS SELECT 1 AS n");
        String request = "{\"kind\": \"rolling-restart\"}";
        assertThat(Rest.command(leader.restPort(), "POST", "/v1/operations", request).status())
                .isEqualTo(401);
        assertThat(post(delayed, "", "{\"kind\": \"reboot\"}"))
                .contains("invalid_request", "kind: expected one of ", "rolling-restart");
        Map<TestNode, String> before = startTimes(cluster);

        assertThat(post(delayed, "", request)).contains("restarted without a switchover");
        assertThat(post(leader, "", request))
                .containsAnyOf("operation_conflict", "operation_not_possible");
        String cancelled = latestOperation(leader).path("id").asString("");
        assertThat(post(leader, "/" + cancelled + "/cancel", ""))
                .contains("Cancelled by 127.0.0.1");
        assertThatThrownBy(() -> cluster.tamada("operation", "wait", cancelled))
                .hasMessageContainingAll("ended with 1", "was cancelled");
        assertThat(startTime(leader)).isEqualTo(before.get(leader));

        Await.until(
                "a second start",
                TIMEOUT,
                () -> post(leader, "", request).contains("\"steps\""),
                () -> leader.rest("/cluster").body());
        String id = latestOperation(leader).path("id").asString("");

        assertThat(cluster.tamada("operation", "wait", id))
                .contains("not expected to catch up", "has succeeded");
        assertRestarted(cluster.nodes(), before);
        assertThat(post(leader, "/" + id + "/cancel", "")).contains("operation_not_cancellable");
        assertThat(leader.rest("/v1/operations/none").body()).contains("operation_not_found");
    }

    private static String post(TestNode node, String path, String body) {
        String url = "http://127.0.0.1:%d/v1/operations%s".formatted(node.restPort(), path);
        return Launched.run(
                Launched.As.CALLER,
                node.directory(),
                TIMEOUT,
                List.of(
                        "curl",
                        "--silent",
                        "--noproxy",
                        "*",
                        "--user",
                        "admin:secret",
                        "--data",
                        body,
                        url));
    }

    private static Launched startRollingRestart(TestCluster cluster) {
        String config = cluster.nodes().getFirst().configFile().toString();
        Launched command =
                Launched.start(
                        Launched.As.CALLER,
                        cluster.directory(),
                        cluster.directory().resolve("restart-" + System.nanoTime() + ".log"),
                        Map.of(),
                        List.of(
                                AgentProgram.launcher().toString(),
                                "-c",
                                config,
                                "restart",
                                "--rolling",
                                "--force"));
        cluster.atEnd(command::kill);
        return command;
    }

    private static JsonNode latestOperation(TestNode node) {
        JsonNode operations = node.rest("/v1/operations").json().path("operations");
        return operations.path(operations.size() - 1);
    }

    private static Map<TestNode, String> startTimes(TestCluster cluster) {
        return cluster.nodes().stream()
                .collect(Collectors.toMap(node -> node, RollingRestartTest::startTime));
    }

    private static String startTime(TestNode node) {
        return node.rest("/patroni").json().path("postmaster_start_time").asString("");
    }

    private static void assertRestarted(List<TestNode> nodes, Map<TestNode, String> before) {
        for (TestNode node : nodes) {
            assertThat(startTime(node)).as(node.name()).isNotEmpty().isNotEqualTo(before.get(node));
        }
    }
}
