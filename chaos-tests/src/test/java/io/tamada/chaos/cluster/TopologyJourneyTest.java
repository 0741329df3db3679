package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;

/// Takes one server from stage 0 to stage 3 and back, with a writer on the address of each stage.
@Tag("slow")
@Isolated("HAProxy has fixed ports")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class TopologyJourneyTest {

    private static final int HAPROXY = 5000;
    private static final String ALIAS = "/v1/projects/any/services/main/postgres";

    @SuppressWarnings("NullAway.Init")
    private ProvisionedNodes cluster;

    @SuppressWarnings("NullAway.Init")
    private SetupNodes nodes;

    /// JUnit also runs the constructor for a skipped test, so it must not start the cluster.
    @BeforeEach
    void start() throws IOException {
        cluster = new ProvisionedNodes(/* provisions= */ true);
        nodes = cluster.nodes;
    }

    @AfterEach
    void close() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    private int stage() {
        return cluster.topology().path("stage").asInt(-1);
    }

    /// @param changes the three expansions, and then the three steps back.
    private void travel(List<Runnable> changes) throws IOException {
        AddressWriter direct = cluster.writer("direct", nodes.postgres);
        changes.get(0).run();
        assertThat(stage()).isEqualTo(1);
        assertThat(cluster.topology().at("/pooling/endpoint").asString(""))
                .isEqualTo("127.0.0.1:" + nodes.pooler);
        AddressWriter pooled = cluster.writer("pooled", nodes.pooler);

        changes.get(1).run();
        JsonNode replicated = cluster.topology();
        assertThat(stage()).isEqualTo(2);
        assertThat(replicated.at("/routing/rw_endpoint").asString(""))
                .isEqualTo("127.0.0.1:" + HAPROXY);
        assertThat(replicated.at("/routing/replicas").asInt(0)).isEqualTo(1);
        assertThat(replicated.at("/ha/automatic_failover").asBoolean(true)).isFalse();
        assertThat(
                        nodes.run(
                                        "PGPASSWORD=$(tamada -c db1.yml rotate show superuser) psql -XAt -U postgres -c 'SELECT pg_is_in_recovery()' 'host=db1 hostaddr=127.0.0.1 port=5001 sslmode=verify-full sslrootcert=db1-ca.pem'")
                                .lastLine())
                .as("a standby, whose certificate has the name of the node with HAProxy")
                .isEqualTo("t");
        AddressWriter routed = cluster.writer("routed", HAPROXY);

        changes.get(2).run();
        JsonNode available = cluster.topology();
        assertThat(stage()).isEqualTo(3);
        assertThat(available.at("/routing/replicas").asInt(0)).isEqualTo(3);
        assertThat(available.at("/ha/etcd_nodes").asInt(0)).isEqualTo(3);
        assertThat(available.at("/ha/etcd_version").asString("")).startsWith("3.");
        assertThat(available.at("/replicas/lag_bytes")).hasSize(3);

        changes.get(3).run();
        assertThat(stage()).isEqualTo(2);
        assertThat(cluster.topology().at("/ha/automatic_failover").asBoolean(true)).isFalse();
        cluster.finish(routed);

        changes.get(4).run();
        assertThat(stage()).isEqualTo(1);
        cluster.finish(pooled);

        changes.get(5).run();
        assertThat(stage()).isZero();
        cluster.finish(direct);
        assertIsSingleServer();
    }

    private void assertIsSingleServer() throws IOException {
        assertThat(cluster.provisionerCalls())
                .containsExactlyInAnyOrder("add db2", "add db3", "remove db2", "remove db3");
        assertThat(nodes.data(2)).doesNotExist();
        assertThat(cluster.sql("SELECT count(*) FROM pg_replication_slots")).isEqualTo("0");
        assertThat(cluster.topology().at("/ha/etcd_nodes").asInt(0)).isEqualTo(1);
        assertThat(cluster.topology().at("/routing/replicas").asInt(-1)).isZero();
        assertThat(cluster.tamada("show-config")).doesNotContain("automatic_failover");
    }

    private Runnable command(String arguments, String... expected) {
        return () -> {
            String output = cluster.tamada(arguments + " --yes");
            System.out.println(output);
            assertThat(output).contains(expected).doesNotContain("Not every step");
        };
    }

    @Test
    void byCommands() throws IOException {
        cluster.tamada("edit-config --force -s tamada.prices.node=15 -s tamada.prices.etcd=4.5");
        assertThat(cluster.tamada("expand ha --plan"))
                .contains("A PostgreSQL standby on db2, db3", "58.50 USD a month (+39.00 USD)");
        nodes.assertRefused(
                1, "expand replicas 9", 2, "number of replicas: found 9, expected 1 to 5");
        nodes.assertRefused(1, "expand replicas 1 </dev/null", 1, "");
        assertThat(stage()).isZero();

        travel(
                List.of(
                        command("expand pooling", "Writes do not stop."),
                        command("expand replicas 1", "does not take over automatically"),
                        command("expand ha --synchronous on", "Automatic failover"),
                        command("shrink", "reduced fault tolerance"),
                        command("shrink", "reduce read capacity"),
                        command("shrink --grace 8s", "may cause connection issues", ", until 20")));

        nodes.await("tamada -c db1.yml config pooling | grep 'Pooling is off'");
        assertThat(cluster.tamada("events --cluster"))
                .contains("Enable high availability (stage 2 to 3)");
    }

    private Runnable post(String path, String body) {
        return () -> await(cluster.request(path, body).at("/operation/id"));
    }

    private void await(JsonNode id) {
        assertThat(cluster.tamada("operation wait " + id.asString("")))
                .contains("has succeeded. The cluster is at");
    }

    @Test
    @Thorough
    void byRest() throws IOException {
        travel(
                List.of(
                        post(
                                ALIAS + "/pooling",
                                "{\"enabled\": true, \"pool_mode\": \"transaction\", \"default_pool_size\": 20, \"max_client_connections\": 100}"),
                        post(
                                ALIAS + "/replicas",
                                "{\"count\": 1, \"replication_mode\": \"async\", \"load_balancing\": \"round_robin\", \"enable_haproxy\": true}"),
                        post(
                                "/v1/topology/ha",
                                "{\"enabled\": true, \"patroni_ttl_seconds\": 30, \"sync_mode\": \"async\", \"maximum_lag_on_failover\": 1048576, \"auto_failback\": false}"),
                        post(ALIAS + "/ha", "{\"enabled\": false}"),
                        post("/v1/topology/replicas", "{\"count\": 0}"),
                        post("/v1/topology/pooling", "{\"enabled\": false}")));

        assertThat(cluster.topology().at("/pooling/remove_at").isString()).isTrue();
        cluster.tamada("pooling on");
        assertThat(stage()).isEqualTo(1);
        assertThat(cluster.request(ALIAS + "/health", null).toString())
                .isEqualTo(
                        "{\"cluster_name\":\"main\",\"members\":[{\"name\":\"db1\",\"role\":\"leader\",\"state\":\"running\",\"lag\":0}]}");
        assertThat(
                        cluster.request(ALIAS.replace("main", "other") + "/topology", null)
                                .path("status")
                                .asInt(0))
                .isEqualTo(404);
        assertThat(cluster.request("/events?after=0", null).toString())
                .containsPattern("topology_changed[^}]*tester");
    }

    private JsonNode graphql(String query, String variables) {
        return cluster.request(
                "/v1/graphql",
                "{\"query\": %s, \"variables\": %s}".formatted(ApiJson.text(query), variables));
    }

    @Test
    @Thorough
    void byGraphqlWithAFailback() {
        String stage = "{ postgresTopology(serviceId: \"main\") { stage ha { currentLeader } } }";
        assertThat(graphql(stage, "null").path("code").asString("")).isEqualTo("graphql_disabled");
        cluster.tamada(
                "edit-config --force -s tamada.topology.graphql=true -s tamada.prices.pooler=3 -s tamada.failback.hold_down=10");
        nodes.await("tamada -c db1.yml config show | grep graphql");

        JsonNode pooling =
                graphql(
                        "mutation EnablePostgresPooling($serviceId: ID!, $config: PgBouncerConfig!) { postgresEnablePooling(serviceId: $serviceId, config: $config) { success operationId poolingEndpoint estimatedMonthlyCost } }",
                        "{\"serviceId\": \"main\", \"config\": {\"poolMode\": \"transaction\"}}");
        assertThat(pooling.toString())
                .contains(
                        "\"poolingEndpoint\":\"127.0.0.1:" + nodes.pooler,
                        "\"estimatedMonthlyCost\":3");
        await(pooling.findPath("operationId"));

        JsonNode replica =
                graphql(
                        "mutation { postgresAddReplica(serviceId: \"main\", count: 1, enableHAProxy: true) { success operationId replicas { id status lagBytes } haproxyEndpoints { readWrite readOnly stats } } }",
                        "{}");
        assertThat(replica.toString())
                .contains(
                        "\"id\":\"db2\",\"status\":\"provisioning\"",
                        "\"readOnly\":\"127.0.0.1:5001\"");
        await(replica.findPath("operationId"));

        await(
                graphql(
                                "mutation { postgresEnableHA(serviceId: \"main\", config: {autoFailback: true, maximumLagOnFailover: 10485760}) { success migrationJobId estimatedDurationMinutes patroniClusterName } }",
                                "{}")
                        .findPath("migrationJobId"));
        assertThat(graphql(stage, "{}").findPath("stage").asInt(0)).isEqualTo(3);

        String switchover =
                "mutation { postgresSwitchover(serviceId: \"main\", targetNode: \"%s\") { success previousLeader newLeader } }";
        assertThat(
                        graphql(switchover.formatted("db9"), "{}")
                                .at("/errors/0/extensions/code")
                                .asString(""))
                .isEqualTo("invalid_request");
        AddressWriter pooled = cluster.writer("pooled", nodes.pooler);
        JsonNode switched = graphql(switchover.formatted("db2"), "{}");
        assertThat(switched.findPath("postgresSwitchover").toString())
                .as(switched::toString)
                .isEqualTo("{\"success\":true,\"previousLeader\":\"db1\",\"newLeader\":\"db2\"}");
        Await.until(
                "the failback",
                SetupNodes.TIMEOUT,
                () -> cluster.topology().at("/ha/current_leader").asString("").equals("db1"),
                () -> nodes.agentLog(2));
        cluster.finish(pooled);
    }

    @Test
    @Thorough
    void inTheDashboard() throws IOException {
        AddressWriter direct = cluster.writer("direct", nodes.postgres);
        System.out.print(
                Launched.run(
                        Launched.As.CALLER,
                        AgentProgram.launcher().resolveSibling("dashboard"),
                        Duration.ofMinutes(12),
                        List.of(
                                "sh",
                                "-c",
                                "./build --verify --no-build && TAMADA_URL=https://127.0.0.1:%d TAMADA_USER=tamada TAMADA_PASSWORD=%s npm run --silent browse-scale"
                                        .formatted(nodes.api, cluster.password()))));
        cluster.finish(direct);
        assertThat(stage()).isZero();
        assertIsSingleServer();
    }
}
