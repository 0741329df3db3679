package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.rest.api.ApiJson;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// Reads the metrics, the queries, the logs and the settings of a primary through its standby.
@Tag("slow")
class InsightsTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final HttpClient client =
            CLUSTERS.closing(HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
    private int port;

    @Test
    void aStandbyShowsThePrimary() throws Exception {
        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withNodes(2)
                                .withParameter("shared_preload_libraries", "pg_stat_statements"));
        cluster.nodes()
                .forEach(node ->
                        node.editConfig(text ->
                                text.replace(
                                        "restapi:\n",
                                        "restapi:\n  authentication: {username: api, password: api-secret}\n")));
        TestNode primary = cluster.start().awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        TestNode standby = cluster.others(primary).getFirst();
        port = standby.restPort();

        for (String path :
                List.of(
                        "/v1/queries/running",
                        "/v1/queries/heaviest",
                        "/v1/logs",
                        "/v1/config/history")) {
            assertThat(standby.rest(path).status()).as(path).isEqualTo(401);
        }
        assertThat(get("/v1/logs?member=none").path("code").asString(""))
                .isEqualTo("member_not_found");
        assertThat(get("/v1/logs?limit=1001").path("detail").asString(""))
                .isEqualTo("limit: found '1001', expected a number from 1 to 1000");
        assertThat(get("/v1/queries/heaviest?order=1;x").path("status").asInt(0)).isEqualTo(400);

        checkMetrics(primary, standby);
        checkHeaviestQueries(primary);
        checkRunningQueries(primary);
        checkLogs(primary, standby);
        checkSettings();
    }

    private void checkMetrics(TestNode primary, TestNode standby) {
        JsonNode history =
                await(
                        "/v1/metrics/history",
                        json -> json.findValue("transactions_per_second") != null);
        JsonNode last = history.path("samples").get(history.path("samples").size() - 1);
        assertThat(history.path("member").asString("")).isEqualTo(primary.name());
        assertThat(last.path("connections").asLong(0)).isBetween(1L, 20L);
        assertThat(last.path("max_connections").asString(""))
                .isEqualTo(Sql.peek(primary.postgresPort(), "SHOW max_connections"));
        assertThat(last.path("database_size_bytes").asLong(0)).isGreaterThan(10_000_000);
        assertThat(last.path("disk_free_bytes").asLong(0)).isPositive();
        assertThat(last.has("wal_bytes_per_second")).isTrue();
        await("/v1/metrics/history", json -> json.findValue(standby.name()) != null);
    }

    private void checkHeaviestQueries(TestNode primary) throws SQLException {
        JsonNode steps = get("/v1/queries/heaviest").at("/setup/steps");
        assertThat(steps).hasSize(1);
        Sql.execute(primary.postgresPort(), steps.path(0).path("command").asString(""));
        Sql.execute(
                primary.postgresPort(), "CREATE ROLE app PASSWORD 'hush'; SELECT pg_sleep(0.5)");

        assertThat(
                        get("/v1/queries/heaviest?order=mean_time&limit=100")
                                .findValuesAsString("query"))
                .contains("SELECT pg_sleep($1)", "CREATE ROLE app PASSWORD '***'");
    }

    private void checkRunningQueries(TestNode primary) throws Exception {
        try (Connection blocker = Sql.connect(primary.postgresPort(), 60);
                Statement statement = blocker.createStatement()) {
            statement.execute("BEGIN; ALTER ROLE app PASSWORD 'hush'");
            var blocked =
                    new FutureTask<>(() -> {
                        Sql.execute(primary.postgresPort(), "ALTER ROLE app LOGIN");
                        return true;
                    });
            Thread.ofPlatform().start(blocked);
            JsonNode running =
                    await("/v1/queries/running", json -> json.toString().contains("Lock: "));
            statement.execute("ROLLBACK");
            blocked.get();

            JsonNode oldest = running.at("/queries/0");
            assertThat(oldest.path("state").asString("")).isEqualTo("idle in transaction");
            assertThat(oldest.path("query").asString("")).endsWith("ALTER ROLE app PASSWORD '***'");
            assertThat(running.findValues("blocked_by"))
                    .anyMatch(pids -> pids.path(0).equals(oldest.path("pid")));
        }
    }

    private void checkLogs(TestNode primary, TestNode standby) {
        assertThat(Sql.peek(primary.postgresPort(), "ALTER ROLE nobody\nPASSWORD\n'hush'"))
                .contains("does not exist");

        assertThat(get("/v1/logs?level=error&contains=NOBODY").findValuesAsString("text"))
                .singleElement()
                .asString()
                .contains("ERROR:", "STATEMENT:")
                .endsWith("PASSWORD '***'");
        assertThat(get("/v1/logs?contains=hush").path("entries").toString()).isEqualTo("[]");
        JsonNode agent = get("/v1/logs?source=agent&limit=1&member=" + standby.name());
        assertThat(agent.path("member").asString("")).isEqualTo(standby.name());
        assertThat(agent.path("more").asBoolean(false)).isTrue();
        assertThat(standby.agent().output()).contains(agent.findValuesAsString("text").getFirst());
    }

    private void checkSettings() {
        assertThat(get("/v1/config/schema").findValuesAsString("key"))
                .contains("ttl", "tamada.backup.retention");
        JsonNode before = get("/config");
        String patch =
                "{\"postgresql\": {\"use_slots\": null, \"parameters\": {\"max_files_per_process\": 900}}}";
        assertThat(send("POST", "/v1/config/preview", "{\"patch\": " + patch + "}"))
                .isEqualTo(
                        ApiJson.parse(
                                """
                                {"changes": [
                                  {"key": "postgresql.parameters.max_files_per_process", "to": 900, "needs_restart": true},
                                  {"key": "postgresql.use_slots", "from": true, "needs_restart": false}],
                                 "errors": [], "warnings": []}\
                                """));
        JsonNode invalid =
                send("POST", "/v1/config/preview", "{\"patch\": {\"ttl\": \"x\", \"tll\": 1}}");
        assertThat(invalid.at("/errors/0").asString("")).contains("ttl");
        assertThat(invalid.at("/warnings/0").asString("")).contains("tll");
        assertThat(get("/config")).isEqualTo(before);

        send("PATCH", "/config", patch);
        JsonNode change = get("/v1/config/history").at("/changes/0");
        assertThat(change.path("via").asString("")).isEqualTo("PATCH /config");
        assertThat(change.at("/settings/0/to").asString("")).isEqualTo("900");
    }

    private JsonNode await(String path, Predicate<JsonNode> condition) {
        return Await.value(
                path,
                TIMEOUT,
                () -> {
                    JsonNode json = get(path);
                    return condition.test(json)
                            ? new Await.Seen.Yes<>(json)
                            : new Await.Seen.NotYet<>(json.toString());
                });
    }

    private JsonNode get(String path) {
        return send("GET", path, "");
    }

    private JsonNode send(String method, String path, String body) {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .header(
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString(
                                                        "api:api-secret"
                                                                .getBytes(StandardCharsets.UTF_8)))
                        .header("Content-Type", "application/json")
                        .timeout(TIMEOUT)
                        .build();
        return ApiJson.parse(
                client.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join().body());
    }
}
