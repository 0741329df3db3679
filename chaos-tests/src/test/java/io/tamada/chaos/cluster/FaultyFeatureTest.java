package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.api.FeatureProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Runs a real cluster whose agents have the [FaultyFeatures] on their class path.
@Tag("slow")
class FaultyFeatureTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int TTL_SECONDS = 10;

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    @Test
    void featuresThatThrowAndBlockDoNotHarmHighAvailability() throws Exception {
        TestCluster cluster =
                CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(2).withTimes(TTL_SECONDS, 1, 4))
                        .withPoolers();
        AgentProgram program = withFaultyFeatures(cluster.directory().resolve("features.jar"));
        cluster.nodes().forEach(node -> node.nowRuns(program));
        TestNode first = cluster.start().awaitOnePrimaryAndStreaming(2, TestCluster.BOOTSTRAP);
        cluster.tamada("pooling", "on");

        // The blocked hook delays the switchover for longer than the ttl. The leader stays the
        // primary during that time only if it keeps renewing its lease.
        long ttlEnd = System.nanoTime() + TimeUnit.SECONDS.toNanos(TTL_SECONDS + 1);
        var switchover = CompletableFuture.supplyAsync(() -> cluster.switchOver(first));
        for (int status = 200;
                System.nanoTime() - ttlEnd < 0;
                status = first.rest("/primary").status()) {
            assertThat(status).isEqualTo(200);
            Await.pause(Duration.ofMillis(100));
        }
        assertThat(switchover.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).body())
                .startsWith("Successfully");
        assertThat(cluster.awaitOnePrimaryAndStreaming(2, TIMEOUT)).isNotSameAs(first);

        // Only the first scrape waits for the blocked gauge.
        Await.until(
                "the metrics of the other features",
                TIMEOUT,
                () -> first.rest("/metrics").body().contains("tamada_pooler_up"),
                () -> first.agent().tail(5));
        String prefix = "FAIL  " + first.name() + " feature ";
        assertThatThrownBy(() -> cluster.tamada("doctor"))
                .hasMessageContainingAll(
                        prefix + "throwing: observe failed with java.lang.AssertionError",
                        prefix + "throwing: thread timer failed",
                        prefix + "throwing: thread plain failed",
                        prefix + "throwing: check failed",
                        prefix + "blocking: observe did not return",
                        prefix + "blocking: status did not return",
                        prefix + "blocking: metrics did not return",
                        prefix + "blocking: thread beforeStop did not answer",
                        prefix
                                + "unknown-1: create failed with java.util.ServiceConfigurationError",
                        prefix + "stuck: create did not return",
                        first.name() + " read-write pooler: accepts clients");
        assertThat(first.rest("/v1/features/pooler").body())
                .contains("\"state\":\"running\"", "\"read_write\":{");
        assertThat(first.agent().output()).containsOnlyOnce("feature throwing: observe failed");
    }

    private static AgentProgram withFaultyFeatures(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", FaultyFeatures.class.getName());
        StringBuilder providers = new StringBuilder("com.example.MissingProvider\n");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Class<?> type : FaultyFeatures.class.getNestMembers()) {
                String file = type.getName().replace('.', '/') + ".class";
                out.putNextEntry(new JarEntry(file));
                try (InputStream in = type.getResourceAsStream("/" + file)) {
                    Objects.requireNonNull(in).transferTo(out);
                }
                if (FeatureProvider.class.isAssignableFrom(type)) {
                    providers.append(type.getName()).append('\n');
                }
            }
            out.putNextEntry(new JarEntry("META-INF/services/" + FeatureProvider.class.getName()));
            out.write(providers.toString().getBytes(StandardCharsets.UTF_8));
        }
        AgentProgram tamada = AgentProgram.tamada();
        List<String> line = new ArrayList<>(List.of("env", "JDK_JAVA_OPTIONS=-javaagent:" + jar));
        line.addAll(tamada.line());
        return new AgentProgram(tamada.name(), line, tamada.user());
    }
}
