package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.json.Json;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

@Tag("slow")
class BootstrapTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void threeNodesFormOneCluster() throws Exception {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);

        Sql.execute(primary.postgresPort(), "CREATE TABLE IF NOT EXISTS first (a int)");

        assertThat(cluster.etcd().value(cluster.key("leader"))).isEqualTo(primary.name());
        assertThat(cluster.etcd().value(cluster.key("initialize")))
                .isEqualTo(
                        Sql.peek(
                                primary.postgresPort(),
                                "SELECT system_identifier FROM pg_control_system()"));
        assertThat(Sql.peek(primary.postgresPort(), "SHOW data_checksums")).isEqualTo("on");
        for (TestNode node : cluster.nodes()) {
            assertThat(Sql.peek(node.postgresPort(), "SHOW max_connections"))
                    .as("bootstrap.dcs counts from the first start of %s on", node)
                    .isEqualTo("50");
        }
        assertThat(
                        Sql.column(
                                primary.postgresPort(),
                                "SELECT slot_name FROM pg_replication_slots WHERE active"
                                        + " ORDER BY 1"))
                .containsExactlyElementsOf(
                        cluster.others(primary).stream().map(TestNode::name).sorted().toList());
    }

    /// As in the sample files that Patroni comes with.
    @Test
    void aFileWithTheSectionEtcdStartsWhereNobodyUsesTheOlderApi() {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(1));
        cluster.node("node1").editConfig(text -> text.replace("etcd3:", "etcd:"));
        cluster.start();

        cluster.awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);
    }

    @Test
    void aBootstrapThatHasFailedIsFinishedAfterItsClaimHasExpired() {
        TestCluster cluster = CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(1));
        TestNode node = cluster.node("node1");
        String failing = "post_bootstrap: /bin/false";
        node.editConfig(text -> text.replace("bootstrap:\n", "bootstrap:\n  " + failing + "\n"));
        cluster.start();
        assertThat(node.agent().exitWithin(TestCluster.BOOTSTRAP)).isEqualTo(1);
        assertThat(node.agent().output()).contains("post_bootstrap failed");
        Await.until(
                "the leader lock to expire",
                TestCluster.BOOTSTRAP,
                () -> cluster.etcd().value(cluster.key("leader")).isEmpty(),
                () -> node.agentTail(20));

        node.editConfig(
                text -> text.replace(failing, "post_bootstrap: psql -c 'CREATE TABLE hooked ()'"));
        node.start();
        cluster.awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);

        assertThat(Sql.peek(node.postgresPort(), "SELECT count(*) FROM hooked")).isEqualTo("0");
        assertThat(
                        Sql.peek(
                                node.postgresPort(),
                                "SELECT count(*) FROM pg_roles"
                                        + " WHERE rolreplication AND NOT rolsuper"))
                .isEqualTo("1");
    }

    @Test
    void patronictlListsMembersRolesStatesTimelinesAndLag() throws Exception {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        TestNode behind = cluster.others(primary).getFirst();

        JsonNode steady = list(cluster);

        assertThat(steady).hasSize(3);
        for (JsonNode member : steady) {
            TestNode node = cluster.node(member.path("Member").asString(""));
            assertThat(member.path("Host").asString("")).endsWith(":" + node.postgresPort());
            assertThat(member.path("Role").asString(""))
                    .isEqualTo(node == primary ? "Leader" : "Replica");
            assertThat(member.path("State").asString("")).isEqualTo("running");
            assertThat(member.path("TL").asInt(0)).isEqualTo(1);
        }

        long receiver = Processes.withTitle(behind.dataDirectory(), "walreceiver");
        TestSignal.STOP.to(receiver);
        try {
            Sql.execute(
                    primary.postgresPort(),
                    "CREATE TABLE lag AS SELECT repeat('x', 1000) FROM generate_series(1, 40000)");
            Await.until(
                    "patronictl to show the lag of " + behind,
                    Duration.ofSeconds(10),
                    () -> lag(list(cluster), behind) >= 20,
                    () -> list(cluster).toString());
        } finally {
            TestSignal.CONT.to(receiver);
        }
        Await.until(
                "patronictl to show no lag",
                Duration.ofSeconds(20),
                () -> lag(list(cluster), behind) == 0,
                () -> list(cluster).toString());
    }

    @Test
    void patronictlDrawsTheTopology() {
        TestCluster cluster = CLUSTERS.healthy(ClusterPlan.threeNodes());
        TestNode primary = cluster.awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);

        String drawn = cluster.patronictl("topology");

        assertThat(drawn).containsPattern("\\| " + primary.name() + " +\\|.* Leader ");
        for (TestNode standby : cluster.others(primary)) {
            assertThat(drawn).containsPattern("\\| \\+ " + standby.name() + " +\\|.* Replica ");
        }
    }

    /// In Patroni's JSON, in which a lag of nothing is 0 and the leader has none.
    private static JsonNode list(TestCluster cluster) {
        try {
            return Json.MAPPER.readTree(cluster.patronictl("list", "-f", "json"));
        } catch (tools.jackson.core.JacksonException e) {
            throw new AssertionError("patronictl printed no JSON", e);
        }
    }

    private static int lag(JsonNode members, TestNode of) {
        for (JsonNode member : members) {
            if (member.path("Member").asString("").equals(of.name())) {
                return member.path("Lag in MB").asInt(-1);
            }
        }
        return -1;
    }
}
