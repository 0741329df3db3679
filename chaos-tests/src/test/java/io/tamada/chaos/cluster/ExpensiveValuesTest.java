package io.tamada.chaos.cluster;

import static io.tamada.chaos.cluster.ExpensiveJson.joined;
import static io.tamada.chaos.cluster.ExpensiveJson.nestedLists;
import static io.tamada.chaos.cluster.ExpensiveJson.nestedObjects;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.chaos.Thorough;
import io.tamada.platform.json.BoundedJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Writes the values that take the most memory to the etcd of an agent with the heap of a real
/// installation.
@Tag("slow")
class ExpensiveValuesTest {

    @RegisterExtension static final Clusters CLUSTERS = new Clusters();

    private static final Duration SOON = Duration.ofSeconds(30);
    private static final int MAX_VALUE_BYTES = 1_500_000;

    /// A name counts as two tokens.
    private static final int TOKENS = BoundedJson.MAX_TOKENS - 100;

    private static final String TIMES = "\"ttl\":30,\"loop_wait\":1,\"retry_timeout\":10";

    private static final List<String> KEYS =
            List.of(
                    "/config",
                    "/members/other",
                    "/history",
                    "/status",
                    "/failover",
                    "/tamada/config_history",
                    "/tamada/leaders",
                    "/tamada/upgrade",
                    ".tamada-events",
                    ".tamada-clusters",
                    ".tamada-operations/00000001",
                    ".tamada-operations/00000002");

    private static final List<String> READS =
            List.of("/config", "/history", "/metrics", "/events", "/v1/operations");

    private final TestCluster cluster =
            CLUSTERS.planned(ClusterPlan.threeNodes().withNodes(1).withTimes(30, 1, 10));
    private final TestNode node =
            cluster.start().awaitOnePrimaryAndStreaming(1, TestCluster.BOOTSTRAP);
    private final long postmaster = Processes.postmaster(node.dataDirectory());
    private int markers;

    @Test
    void thePrimaryKeepsRunningAndKeepsTheLastValidConfiguration() {
        put("/config", ExpensiveJson.largestConfig(0));
        requireRunning("legitimate values");

        assertThat(node.rest("/config").json().at("/postgresql/pg_hba")).hasSize(19_003);

        String tooLarge = "{\"z\":" + nestedLists(MAX_VALUE_BYTES / 81 * 80) + "}";
        KEYS.forEach(key -> put(key, tooLarge));
        requireRunning("values beyond the limit");
        assertThat(node.rest("/config").json().at("/postgresql/pg_hba")).hasSize(19_003);
    }

    @Test
    @Thorough
    void thePrimarySurvivesTheMostExpensiveValuesThatAreStillRead() {
        List<String> fields =
                List.of(
                        "\"z\":" + nestedLists(TOKENS),
                        "\"z\":" + nestedObjects(TOKENS * 3 / 4),
                        joined(TOKENS / 3, "\"%030d\":1"::formatted),
                        "\"tags\":{%s}".formatted(joined(TOKENS / 3, "\"%030d\":1"::formatted)),
                        "\"ignore_slots\":[%s]".formatted(joined(TOKENS, _ -> "1")),
                        "\"z\":\"€%s\"".formatted("x".repeat(MAX_VALUE_BYTES)));
        for (String field : fields) {
            KEYS.forEach(key -> put(key, "{%s,%s}".formatted(TIMES, field)));
            requireRunning(field.substring(0, 30));
            assertThat(node.rest("/config").body()).contains(field.substring(0, 30));
        }
    }

    /// The values can be too large for the command line of `etcdctl`.
    private void put(String suffix, String value) {
        UnaryOperator<String> base64 =
                text -> Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        String key = cluster.key("").replaceFirst("/$", "") + suffix;
        int port = Integer.parseInt(cluster.etcd().hosts().getFirst().replaceFirst(".*:", ""));
        String body =
                "{\"key\":\"%s\",\"value\":\"%s\"}"
                        .formatted(base64.apply(key), base64.apply(value));
        assertThat(Rest.command(port, "POST", "/v3/kv/put", body).status()).isEqualTo(200);
    }

    private void requireRunning(String what) {
        put("/tamada/events_changed", "");
        awaitCycle(what);
        for (String path : READS) {
            assertThat(Rest.command(node.restPort(), "GET", path, "").status())
                    .as(() -> "%s after %s%n%s".formatted(path, what, node.agentTail(5)))
                    .isEqualTo(200);
        }
        awaitCycle(what);
        assertThat(node.rest("/primary").status()).isEqualTo(200);
        assertThat(Processes.postmaster(node.dataDirectory())).isEqualTo(postmaster);
    }

    /// Waits until the HA loop has read everything that was written before.
    private void awaitCycle(String what) {
        String marker = "marker-" + markers++;
        put(
                "/members/marker",
                "{\"state\":\"stopped\",\"role\":\"replica\",\"tags\":{\"%s\":true}}"
                        .formatted(marker));
        Await.until(
                "an HA loop cycle after " + what,
                SOON,
                () -> node.rest("/cluster").body().contains(marker),
                () -> node.agentTail(5));
    }
}
