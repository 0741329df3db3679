package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.loop.SnapshotHolder;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.FakeMemberApi;
import io.tamada.features.api.PlainThreads;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The read-write pooler points at the leader `a`, and the read-only pooler at the standby `b`.
class PoolerRequestsTest {

    private final Fixtures.ManualClock clock = new Fixtures.ManualClock();
    private final FakeProcess writers = new FakeProcess();
    private final FakeProcess readers = new FakeProcess();
    private final List<Pool> pools =
            List.of(pool(PoolerAccess.READ_WRITE, writers), pool(PoolerAccess.READ_ONLY, readers));
    private final SnapshotHolder snapshots = new SnapshotHolder();
    private final FakeNode node;
    private final PoolerRequests requests;

    PoolerRequestsTest(@TempDir Path directory) throws IOException {
        node = new FakeNode(directory, 6432);
        PlannedPause planned =
                new PlannedPause(
                        new MemberName("b"),
                        node.peers(),
                        node.server(),
                        clock,
                        new PlainThreads());
        requests =
                new PoolerRequests(node.poolers(), pools, planned, node.peers(), snapshots::latest);
        pooling(Fixtures.SETTINGS.withPauseBudget(Duration.ofSeconds(10)));
        follow();
    }

    private Pool pool(PoolerAccess access, FakeProcess process) {
        FakeServer server = new FakeServer();
        server.problem = null;
        return new Pool(access, new MemberName("b"), process, clock, (_, _) -> server, () -> {});
    }

    private void pooling(ClusterPoolingSettings pooling) {
        node.pooling(pooling);
        snapshots.publish(node.scene.snapshot());
    }

    private void follow() throws IOException {
        for (Pool pool : pools) {
            pool.follow(Fixtures.cluster("a", "b"), Duration.ofSeconds(30), Fixtures.config(124));
        }
    }

    private String step(String step, String member) {
        return String.valueOf(
                requests.step(JsonBody.empty().put("step", step).put("member", member)));
    }

    @ParameterizedTest
    @CsvSource({"a, true, false", "b, false, true", "c, false, false"})
    void onlyAPoolerThatPointsAtTheMemberIsPaused(String member, boolean write, boolean read) {
        assertThat(step("pause", member)).isEqualTo("{\"drained\":true}");
        assertThat(writers.isPaused()).isEqualTo(write);
        assertThat(readers.isPaused()).isEqualTo(read);
    }

    @Test
    void anOpenTransactionPreventsDrainingButABrokenPoolerDoesNot() {
        writers.drains = false;
        assertThat(step("pause", "a")).isEqualTo("{\"drained\":false}");
        writers.consoleFails = true;
        assertThat(step("pause", "a")).isEqualTo("{\"drained\":true}");
    }

    @Test
    void onlyTheMemberThatRequestedThePauseCanCancelIt() throws IOException {
        step("pause", "a");
        step("resume", "c");
        follow();
        assertThat(writers.isPaused()).isTrue();
        assertThat(step("resume", "a")).isEqualTo("{}");
        follow();
        assertThat(writers.isPaused()).isFalse();
    }

    @Test
    void awaitReportsAllClientsAndTheLongestPause() throws IOException {
        step("pause", "a");
        assertThat(pools.getLast().pauseFor("b", Duration.ofSeconds(10))).isTrue();
        writers.pools = List.of(Fixtures.busy("shop", 3, 0));
        readers.pools = List.of(Fixtures.busy("shop", 2, 0));
        clock.advance(Duration.ofSeconds(1));
        step("resume", "b");
        follow();
        // The configured budget applies: the default one would have ended the pause by now.
        clock.advance(Duration.ofSeconds(8));
        follow();
        assertThat(writers.isPaused()).isTrue();
        step("resume", "a");
        follow();

        assertThat(step("await", "a")).isEqualTo("{\"clients\":5,\"waited_ms\":9000}");
    }

    @Test
    void aNodeWithoutRunningPoolersAnswersQueries() throws IOException {
        var health = node.healthChecks.get("/pooler/read-only");
        assertThat(health.healthy()).isFalse();
        assertThat(health.json()).contains("\"state\":\"off\"", "\"port\":6433");
        assertThat(step("check", "a")).isEqualTo("{\"backend_pids\":[]}");
        assertThat(step("story", "a")).isEqualTo("{\"story\":\"\"}");
        assertThat(requests.step(JsonBody.empty().put("step", "unknown"))).isNull();
        assertThat(step("requirements", "a")).contains(node.program().toString());
        node.install("1.24.1");
        assertThat(step("requirements", "a")).isEqualTo("{\"missing\":null}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "200|{\"story\": \"<b>app</b> &\\r\\nwaited\"}|'\n?b?app?/b? ???waited'",
                "200|{\"story\": \"\"}|''",
                "503|{\"story\": \"ignored\"}|''"
            })
    void theSummaryOfAPauseIsOneLineOfPlainText(int status, String body, String expected)
            throws IOException {
        try (var api = new FakeMemberApi(status, body)) {
            assertThat(requests.summary(api.member("a"), Duration.ofSeconds(4)))
                    .isEqualTo(expected);
            assertThat(api.requests)
                    .extracting(FakeMemberApi.Request::body)
                    .containsExactly("{\"step\":\"story\",\"within_ms\":4000}");
        }
    }

    @Test
    void noSummaryIsRequestedInSessionMode() throws IOException {
        pooling(Fixtures.SETTINGS.withMode(ClusterPoolingSettings.PoolMode.SESSION));
        try (var api = new FakeMemberApi(200, "{\"story\": \"unexpected\"}")) {
            assertThat(requests.summary(api.member("a"), Duration.ofSeconds(4))).isEmpty();
            assertThat(api.requests).isEmpty();
        }
    }
}
