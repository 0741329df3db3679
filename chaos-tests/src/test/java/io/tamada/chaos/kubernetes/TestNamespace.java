package io.tamada.chaos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.cluster.Await;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/// A new namespace that enforces the Pod Security level `restricted`, and is deleted at the end.
final class TestNamespace implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(6);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /// The Kubernetes cluster must have this image, or must be able to pull it.
    static final String IMAGE = System.getProperty("tamada.image", "tamada:latest");

    private final String name = "tamada-test-" + UUID.randomUUID().toString().substring(0, 8);

    TestNamespace() {
        kubectl("create namespace " + name);
        kubectl("label namespace " + name + " pod-security.kubernetes.io/enforce=restricted");
    }

    ToolRun tryKubectl(String words, String... more) {
        return ToolRun.of("", "kubectl -n " + name + " " + words, more);
    }

    String kubectl(String words, String... more) {
        return tryKubectl(words, more).succeeded();
    }

    void apply(String manifest) {
        tryApply(manifest).succeeded();
    }

    ToolRun tryApply(String manifest) {
        return ToolRun.of(manifest, "kubectl apply -f - -n " + name);
    }

    ToolRun helm(String words) {
        return ToolRun.of("", "helm -n " + name + " " + words);
    }

    /// Installs or upgrades a release, and waits until its pods are ready.
    ///
    /// @param values the values that change, as YAML.
    ToolRun deploy(String release, String values) {
        return runChart("upgrade --install --reuse-values --wait", release, values);
    }

    ToolRun deployWithoutHooks(String release, String values) {
        return runChart("upgrade --install --reuse-values --wait --no-hooks", release, values);
    }

    /// Returns the objects of a release, which Helm renders without asking Kubernetes.
    String template(String release, String values) {
        return runChart("template --no-hooks", release, values).succeeded();
    }

    private ToolRun runChart(String command, String release, String values) {
        int colon = IMAGE.lastIndexOf(':');
        return ToolRun.of(
                values,
                "helm -n %s %s -f - %s %s".formatted(name, command, release, ToolRun.CHART),
                "--set-string=image.repository=%s,image.tag=%s"
                        .formatted(IMAGE.substring(0, colon), IMAGE.substring(colon + 1)),
                "--set=storage.size=2Gi");
    }

    String secret(String secret, String key) {
        return kubectl(
                "get secret " + secret,
                "-o=go-template={{.data.%s | base64decode}}".formatted(key));
    }

    /// Runs a statement with the URL from the application's Secret.
    ToolRun sql(String release, String statement) {
        return tryKubectl(
                "exec %s-0 -- psql -AtXq".formatted(release),
                secret(release + "-app", "DATABASE_URL"),
                "-c",
                statement);
    }

    JsonNode cluster(String release) {
        return ApiJson.parse(
                kubectl(
                        "exec %s-0 -- curl -sfk https://127.0.0.1:8008/cluster"
                                .formatted(release)));
    }

    String leader(String release) {
        return cluster(release)
                .path("members")
                .valueStream()
                .filter(it -> it.path("role").asString("").equals("leader"))
                .findFirst()
                .orElseThrow()
                .path("name")
                .asString("");
    }

    /// Waits until all pods are ready and replicate, and until a failover is possible.
    void awaitHealthy(String release, int pods) {
        eventually(() -> {
            assertThat(
                            kubectl(
                                            "get pods --no-headers -l app.kubernetes.io/component=database,app.kubernetes.io/instance="
                                                    + release)
                                    .lines())
                    .hasSize(pods)
                    .allMatch(line -> line.matches("\\S+ +1/1 +Running .*"));
            JsonNode members = cluster(release).path("members");
            assertThat(members.findValuesAsString("state"))
                    .hasSize(pods)
                    .containsOnlyOnce("running")
                    .isSubsetOf("running", "streaming");
            assertThat(members.findValuesAsString("role"))
                    .contains("leader", pods > 1 ? "quorum_standby" : "leader");
        });
    }

    /// Repeats assertions until they pass.
    static void eventually(Runnable assertions) {
        var _ =
                Await.value(
                        "Kubernetes",
                        TIMEOUT,
                        () -> {
                            try {
                                assertions.run();
                                return new Await.Seen.Yes<>(true);
                            } catch (AssertionError notYet) {
                                Await.pause(POLL_INTERVAL);
                                return new Await.Seen.NotYet<Boolean>(
                                        String.valueOf(notYet.getMessage()));
                            }
                        });
    }

    /// Keeps the logs of the pods in `target`.
    @Override
    public void close() throws IOException {
        try {
            Files.writeString(
                    Path.of("target", name + ".log"),
                    tryKubectl("logs --prefix --tail=-1 -l app.kubernetes.io/name=tamada").output()
                            + tryKubectl("get events").output());
        } finally {
            kubectl("delete statefulsets,pods --all");
            kubectl("delete namespace " + name);
        }
    }
}
