package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.standardwebhooks.Webhook;
import com.sun.net.httpserver.HttpServer;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/// One failover as Prometheus, a webhook, a stream and the commands tell it.
@Tag("slow")
class MonitoringTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SECRET = "whsec_b25seS1mb3ItdGhpcy10ZXN0LTAxMjM0";

    /// This cluster has no backup repository and no other region. `BackupMonitoringTest`,
    /// `SecondRepositoryTest` and `RegionTest` check these metrics.
    private static final Pattern NEEDS_REPOSITORY =
            Pattern.compile("tamada_(region_|backup_(?!configured))");

    /// What promtool dislikes, and why it stays.
    private static final Map<String, String> EXCUSED =
            Map.of(
                    "patroni_(xlog_.*location|postgres_timeline) counter metrics should have.*",
                            "Patroni's names and types",
                    "patroni_failover_count .*_count.*", "boards ask for this name");

    private final List<JsonNode> received = new CopyOnWriteArrayList<>();
    private volatile boolean receiverIsUp;

    @Test
    void everyAlertHasItsTestAndItsRunbook() throws IOException {
        Launched.run(
                Launched.As.CALLER,
                TestPrometheus.SHIPPED,
                Duration.ofMinutes(5),
                List.of("promtool", "test", "rules", "alerts.test.yml"));
        assertThat(found("alert: (\\w+)", "alerts.yml"))
                .isNotEmpty()
                .isEqualTo(found("alertname: (\\w+)", "alerts.test.yml"))
                .isEqualTo(found("/(\\w+)[.]md", "alerts.yml"))
                .allSatisfy(name ->
                        assertThat(TestPrometheus.SHIPPED.resolve("runbooks/" + name + ".md"))
                                .exists());
    }

    private static List<String> found(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(TestPrometheus.SHIPPED.resolve(file)))
                .results()
                .map(one -> one.group(1))
                .distinct()
                .toList();
    }

    @Test
    void everybodyHearsOfTheFailoverThatHasKilledTheSender() throws Exception {
        TestCluster cluster =
                CLUSTERS.planned(
                        ClusterPlan.threeNodes()
                                .withParameter("shared_preload_libraries", "pg_stat_statements"));
        String hook =
                "\ntamada: {webhooks: {ops: {url: 'http://127.0.0.1:%d/private-path', secret: %s}}}\n"
                        .formatted(receiver(), SECRET);
        cluster.nodes().forEach(node -> node.editConfig(text -> text + hook));
        TestPrometheus prometheus = CLUSTERS.closing(new TestPrometheus(cluster));
        TestNode old = cluster.start().awaitOnePrimaryAndStreaming(3, TestCluster.BOOTSTRAP);
        TestNode other = cluster.others(old).getFirst();
        awaitBoard(prometheus, cluster);
        for (String metric :
                found(
                        "\\b((?:patroni|postgresql|haproxy|tamada)_(?!runbooks)\\w+)",
                        "alerts.yml")) {
            if (!NEEDS_REPOSITORY.matcher(metric).find()) {
                prometheus.awaitData(metric);
            }
        }
        checkScrape(cluster, old);
        Sql.execute(old.postgresPort(), "CREATE EXTENSION pg_stat_statements; SELECT pg_sleep(1)");
        String inspected =
                Launched.run(
                        Launched.As.CALLER,
                        cluster.directory(),
                        TIMEOUT,
                        List.of(
                                "curl",
                                "-s",
                                "-d",
                                "{}",
                                "-H",
                                "Tamada-Operator: test",
                                "http://127.0.0.1:" + old.restPort() + "/ui/inspect"));
        assertThat(Json.MAPPER.readTree(inspected).path("heaviest").findValuesAsString("query"))
                .contains("SELECT pg_sleep($1)");
        Launched stream =
                follow(
                        cluster,
                        "stream",
                        "curl",
                        "-sN",
                        "http://127.0.0.1:" + other.restPort() + "/events/stream");
        String launcher = AgentProgram.launcher().toString();
        Launched events =
                follow(
                        cluster,
                        "events",
                        launcher,
                        "events",
                        "--follow",
                        "-c",
                        other.configFile().toString());
        Launched watch =
                follow(cluster, "watch", launcher, "watch", "-c", other.configFile().toString());

        old.killHard();
        receiverIsUp = true;
        String summary =
                cluster.awaitPrimaryOtherThan(old, TIMEOUT).name()
                        + " took over from "
                        + old.name();
        for (Launched follower : List.of(stream, events, watch)) {
            Await.until(
                    summary, TIMEOUT, () -> follower.output().contains(summary), follower::output);
        }
        prometheus.awaitData("ALERTS{alertname='FailoverOccurred'}");
        prometheus.awaitData(
                "ALERTS{alertname='ReplicationBroken', node='%s'}".formatted(old.name()));
        Await.until(
                "the death at the webhook",
                TIMEOUT,
                () -> kinds().contains("node_unhealthy"),
                received::toString);
        old.start();
        Await.until(
                "the return at the webhook",
                TIMEOUT,
                () -> kinds().contains("node_recovered"),
                received::toString);
        assertThat(kinds())
                .containsSubsequence(
                        "leader_changed",
                        "replica_added",
                        "replica_added",
                        "failover",
                        "leader_changed",
                        "promoted",
                        "node_unhealthy");
        prometheus.awaitData("absent(ALERTS{severity='critical'})");
        prometheus.awaitData("absent(count_over_time(ALERTS{alertname=~'(Backup|Wal).*'}[1h]))");
        awaitBoard(prometheus, cluster);

        assertThat(cluster.tamada("report", "--failover"))
                .contains(
                        summary,
                        "expired; its node is reachable, but the agent is not running",
                        "| promote |",
                        old.name() + " is healthy again");
        checkArchive(cluster);
    }

    /// Answers 503 until it is up, and takes only what the public library verifies.
    private int receiver() throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/private-path",
                exchange -> {
                    try (exchange) {
                        String body =
                                new String(
                                        exchange.getRequestBody().readAllBytes(),
                                        StandardCharsets.UTF_8);
                        new Webhook(SECRET).verify(body, exchange.getRequestHeaders());
                        exchange.sendResponseHeaders(
                                receiverIsUp && received.add(Json.MAPPER.readTree(body))
                                        ? 204
                                        : 503,
                                -1);
                    } catch (Exception refused) {
                        throw new IOException(refused);
                    }
                });
        server.start();
        CLUSTERS.closing(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    private List<String> kinds() {
        return received.stream()
                .map(event -> event.path("type").asString("").replace("io.tamada.", ""))
                .toList();
    }

    private static Launched follow(TestCluster cluster, String name, String... line) {
        Launched follower =
                Launched.start(
                        Launched.As.CALLER,
                        cluster.directory(),
                        cluster.directory().resolve(name + ".log"),
                        Map.of(),
                        List.of(line));
        CLUSTERS.closing(follower::kill);
        return follower;
    }

    private static void awaitBoard(TestPrometheus prometheus, TestCluster cluster)
            throws IOException {
        List<String> queries =
                Json.MAPPER
                        .readTree(TestPrometheus.SHIPPED.resolve("grafana.json").toFile())
                        .findValuesAsString("expr");
        assertThat(queries).isNotEmpty();
        queries.stream()
                .filter(NEEDS_REPOSITORY.asPredicate().negate())
                .forEach(query -> prometheus.awaitData(query.replace("$scope", cluster.scope())));
    }

    /// Names, types and labels are a promise; `leader.metrics` has them.
    private static void checkScrape(TestCluster cluster, TestNode leader) throws IOException {
        String scrape = leader.rest("/metrics").body();
        Files.writeString(cluster.directory().resolve("scrape"), scrape);
        String errors =
                Launched.run(
                        Launched.As.CALLER,
                        cluster.directory(),
                        TIMEOUT,
                        List.of("sh", "-c", "promtool check metrics <scrape; true"));
        assertThat(errors.lines())
                .allMatch(line -> EXCUSED.keySet().stream().anyMatch(line::matches));
        // The lag in seconds is absent while a standby is behind and has not been measured.
        List<String> shape =
                scrape.lines()
                        .filter(line ->
                                !line.startsWith("# HELP")
                                        && !line.contains("tamada_replication_lag_seconds"))
                        .map(line -> line.replaceAll("=\"[^\"]*\"|(?<=}) .*", ""))
                        .distinct()
                        .toList();
        Files.write(Path.of("target/leader.metrics"), shape);
        assertThat(shape)
                .as("as in target/leader.metrics")
                .containsExactlyInAnyOrderElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/leader.metrics")));
    }

    private static void checkArchive(TestCluster cluster) throws IOException {
        Path file = cluster.directory().resolve("report.zip");
        cluster.tamada("report", "--output", file.toString());
        StringBuilder all = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            while (zip.getNextEntry() != null) {
                all.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(all)
                .contains("data_dir", "took over from", "database system is ready", "[L610]")
                .doesNotContain(Sql.PASSWORD, Sql.REPLICATION_PASSWORD, SECRET, "private-path");
    }
}
