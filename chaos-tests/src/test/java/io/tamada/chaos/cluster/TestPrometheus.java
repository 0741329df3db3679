package io.tamada.chaos.cluster;

import io.tamada.platform.os.FreePorts;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A Prometheus that scrapes a cluster and its proxy every second. It has the shipped alerts,
/// without their waiting times.
final class TestPrometheus implements AutoCloseable {

    static final Path SHIPPED = AgentProgram.launcher().resolveSibling("monitoring");

    private final int port = FreePorts.next();
    private final Launched process;

    TestPrometheus(TestCluster cluster) throws IOException {
        Path place = cluster.directory();
        Files.writeString(
                place.resolve("alerts.yml"),
                Files.readString(SHIPPED.resolve("alerts.yml")).replaceAll(" +for: .*\n", ""));
        List<String> targets =
                Stream.concat(
                                cluster.nodes().stream().map(TestNode::restPort),
                                Stream.of(cluster.proxy().statisticsPort()))
                        .map(one -> "'127.0.0.1:" + one + "'")
                        .toList();
        Files.writeString(
                place.resolve("prometheus.yml"),
                """
                global: {scrape_interval: 1s, evaluation_interval: 1s}
                rule_files: [alerts.yml]
                scrape_configs: [{job_name: all, static_configs: [{targets: %s}]}]
                """
                        .formatted(targets));
        process =
                Launched.start(
                        Launched.As.CALLER,
                        place,
                        place.resolve("prometheus.log"),
                        Map.of(),
                        List.of(
                                "prometheus",
                                "--config.file=prometheus.yml",
                                "--storage.tsdb.path=prometheus",
                                "--web.listen-address=127.0.0.1:" + port));
    }

    void awaitData(String query) {
        String path = "/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8);
        Await.until(
                "data of " + query,
                Duration.ofSeconds(60),
                () -> !Rest.query(port, path).json().at("/data/result").isEmpty(),
                () -> Rest.query(port, "/api/v1/alerts").body());
    }

    @Override
    public void close() {
        process.kill();
    }
}
