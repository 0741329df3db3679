package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.chaos.Thorough;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs `tamada restart --rolling` on a real cluster whose REST API has no authentication.
@Thorough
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
                .forEach(
                        node ->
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
                .contains("Switch over from " + leader + ": done", "has succeeded");
        assertRestarted(cluster.nodes(), before);
        assertThat(cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT)).isNotSameAs(leader);
        assertThat(command.output())
                .as("the switchover has restarted the former leader")
                .doesNotContain("Restarting " + leader);
        JsonNode operation = latestOperation(leader);
        assertThat(cluster.tamada("operation", "show", operation.path("id").asText(), "-f", "json"))
                .contains("\"state\": \"succeeded\"");
        assertThat(leader.rest("/metrics").body())
                .contains(
                        "tamada_durable_operations_active{",
                        "tamada_durable_operations_finished_total{");
        Rest.Answer refused =
                Rest.command(
                        leader.restPort(),
                        "POST",
                        "/v1/operations",
                        "{\"kind\": \"rolling-restart\"}");
        assertThat(refused.json().path("code").asText()).isEqualTo("authentication_not_configured");
    }

    @Test
    void completesWhenTheLeaderIsKilledAndWhenTheRunnerIsKilled() {
        TestCluster cluster =
                CLUSTERS.planned(ClusterPlan.threeNodes().withDcs("synchronous_mode", "quorum"))
                        .start();
        TestNode leader = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        cluster.awaitSynchronousStandbys("quorum", 2, TIMEOUT);
        Map<TestNode, String> before = startTimes(cluster);

        Launched command = startRollingRestart(cluster);
        awaitOutput(command, "[3/5]");
        leader.killHard();

        assertThat(command.exitWithin(TIMEOUT)).as(command.output()).isZero();
        assertThat(command.output()).contains(leader + " was not restarted");
        assertRestarted(cluster.others(leader), before);

        leader.start();
        cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        cluster.awaitSynchronousStandbys("quorum", 2, TIMEOUT);
        before = startTimes(cluster);

        Launched second = startRollingRestart(cluster);
        awaitOutput(second, "[2/5]");
        TestNode runner = runners(cluster, second).getFirst();
        runner.killHard();
        // The node stays down until another agent has taken over.
        Await.until(
                "another runner",
                TIMEOUT,
                () -> runners(cluster, second).size() > 1,
                second::output);
        runner.start();

        assertThat(second.exitWithin(TIMEOUT)).as(second.output()).isZero();
        cluster.awaitOnePrimaryAndStreaming(3, TIMEOUT);
        assertRestarted(cluster.nodes(), before);
    }

    private static List<TestNode> runners(TestCluster cluster, Launched command) {
        return cluster.nodes().stream()
                .filter(node -> command.output().contains("The agent of " + node + " runs"))
                .toList();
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

    private static void awaitOutput(Launched command, String text) {
        Await.until(text, TIMEOUT, () -> command.output().contains(text), command::output);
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
        return node.rest("/patroni").json().path("postmaster_start_time").asText();
    }

    private static void assertRestarted(List<TestNode> nodes, Map<TestNode, String> before) {
        for (TestNode node : nodes) {
            assertThat(startTime(node)).as(node.name()).isNotEmpty().isNotEqualTo(before.get(node));
        }
    }
}
