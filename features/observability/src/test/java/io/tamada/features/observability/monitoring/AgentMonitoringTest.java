package io.tamada.features.observability.monitoring;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.cluster.PoolingSettings;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.KvReply;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeMemberApi;
import io.tamada.rest.Monitoring;
import io.tamada.rest.control.Body;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AgentMonitoringTest {

    private static final byte[] CLUSTER =
            """
            {"scope": "shop", "members": [{"name": "a"}, {"name": "b"}, {"name": "c"}]}"""
                    .getBytes(StandardCharsets.UTF_8);

    private final ClusterScene scene = new ClusterScene();
    private final List<LeaderTerm> terms = new ArrayList<>();
    private final FakeMemberApi api =
            new FakeMemberApi(
                    200,
                    "{\"state\": \"serving\", \"tamada\": {\"guard\": {\"state\": \"armed\"}}}");
    private final StoredEvents etcd = new StoredEvents();
    private final Path directory;
    private final AgentMonitoring monitoring;
    private volatile AgentSettings settings;

    AgentMonitoringTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        settings = AgentFixtures.settings(AgentFixtures.SETTINGS, directory);
        Supplier<AgentSettings> current = () -> settings;
        monitoring = new AgentMonitoring(current, scene, () -> terms, () -> "");
        for (String name : List.of("a", "b", "c")) {
            scene.change(name, member -> member.withApiUrl(api.url()));
        }
    }

    @AfterEach
    void stop() {
        monitoring.events().close();
        api.close();
    }

    private JsonNode overview(Snapshot snapshot) {
        return Objects.requireNonNull(Body.parse(monitoring.overview(snapshot, CLUSTER)));
    }

    private JsonNode overview() {
        return overview(scene.snapshot());
    }

    private void cycle() {
        monitoring.observed(scene.snapshot());
    }

    private static LeaderTerm term(long epoch, String began) {
        return new LeaderTerm(
                new MemberName("a"), epoch, 1, new LeaderTerm.Turn(began, "", "", ""), null);
    }

    @Test
    void theOverviewExtendsTheClusterDocument() {
        terms.addAll(List.of(term(4, "earlier"), term(10, "current"), term(12, "later")));
        Snapshot snapshot = scene.snapshot();
        monitoring.checkedBy(InetAddress.ofLiteral("127.0.0.1"), "");
        scene.pass(2);

        JsonNode overview = overview(snapshot);

        assertThat(overview.path("scope").asText()).isEqualTo("shop");
        assertThat(overview.path("leader").asText()).isEqualTo("a");
        assertThat(overview.path("since").asText()).isEqualTo("current");
        assertThat(overview.path("age_ms").asLong()).isEqualTo(2000);
        assertThat(overview.path("etcd")).hasToString("[\"127.0.0.1:1\"]");
        assertThat(overview.at("/proxies/0/age_ms").asLong()).isEqualTo(2000);
        scene.expireLeader();
        assertThat(overview().has("since")).isFalse();
    }

    @Test
    void theOverviewFollowsAReloadAndContainsNoPassword() {
        assertThat(overview().path("needs_password")).hasToString("false");
        settings =
                AgentFixtures.settings(
                        AgentFixtures.SETTINGS.replace(
                                "restapi: {",
                                "restapi: {authentication: {username: u, password: api-secret}, "),
                        directory);
        assertThat(overview().path("needs_password")).hasToString("true");
        assertThat(overview().toString()).doesNotContain("secret");
    }

    @Test
    void theOverviewShowsTheResponsesOfTheMembers() throws Exception {
        try (var unreachable = new FakeMemberApi(0, "")) {
            scene.change("c", member -> member.withApiUrl(unreachable.url()));
            await(
                    "the responses",
                    () -> {
                        // A poll that has timed out is repeated only when the clock has advanced.
                        scene.pass(1);
                        return overview().at("/members/0/guard").asText().equals("armed");
                    });
            assertThat(overview().at("/members/2/state").asText()).isEqualTo("no answer");
        }
    }

    @Test
    void poolersAreListedOnlyWhilePoolingIsEnabled() throws InterruptedException {
        assertThat(overview().has("poolers")).isFalse();
        scene.view =
                scene.view.withConfig(
                        ClusterConfig.DEFAULTS.withPooling(PoolingSettings.OFF.withEnabled(true)));
        await(
                "a serving pooler",
                () -> {
                    scene.pass(1);
                    return overview().path("poolers").findValuesAsText("state").contains("serving");
                });
    }

    @Test
    void theOverviewRemembersTheFailedLeader() {
        cycle();
        scene.expireLeader();
        scene.disconnect("b", "c");
        cycle();
        scene.elect("b");
        scene.change("b", ClusterScene::primary);
        cycle();
        assertThat(overview().path("leader_change").toString())
                .contains("failover", "reconnection");
    }

    @Test
    void metricsAppearAfterTheFirstCycleAndFollowLaterOnes() throws InterruptedException {
        assertThat(monitoring.meters()).isEmpty();
        cycle();
        await("the metrics", () -> !monitoring.meters().isEmpty());
        assertThat(monitoring.meters()).containsPattern("(?m)^tamada_members\\{.*} 3");
        scene.expireLeader();
        cycle();
        assertThat(monitoring.meters()).containsPattern("(?m)^tamada_members\\{.*} 2");
    }

    @Test
    void eventsAreServedOnceTheyHaveBeenReadAndAreCachedUntilTheyChange()
            throws InterruptedException {
        assertThat(monitoring.past()).isNull();
        assertThat(monitoring.eventsAreCurrent()).isFalse();
        assertThat(monitoring.storedEvents()).isEmpty();

        etcd.store(
                """
                {"events": [{"seq": 7, "kind": "failover"}], "counts": {"failover": 2},
                 "told": {"members": {"a": "good", "lost": "good"}}}""");
        monitoring.events().start(new PatroniControlStore(etcd, "/service/", "shop"), _ -> "");
        cycle();
        await("the events", monitoring::eventsAreCurrent);
        assertThat(monitoring.past()).isEqualTo(new Monitoring.Past(2, Set.of("a", "lost")));
        List<Monitoring.Event> first = monitoring.storedEvents();
        assertThat(first).extracting(Monitoring.Event::seq).containsExactly(7L);
        assertThat(first.getFirst().json()).contains("failover");
        assertThat(monitoring.storedEvents()).isSameAs(first);

        etcd.store("{\"events\": [{\"seq\": 7}, {\"seq\": 8}]}");
        monitoring.events().changed();
        await("the new event", () -> monitoring.storedEvents().size() == 2);

        scene.storeFailure = "timeout";
        cycle();
        assertThat(monitoring.eventsAreCurrent()).isFalse();
    }

    /// An etcd that contains only the event log, and accepts no writes.
    private static final class StoredEvents implements EtcdKv {

        private String json = "";
        private long revision;

        synchronized void store(String next) {
            json = next;
            revision++;
        }

        @Override
        public synchronized KvReply<RangeAnswer> range(KeyRange range, Duration timeout) {
            KeyValue key = new KeyValue(Bytes.utf8("events"), Bytes.utf8(json), 1, revision, 0);
            return new KvReply.Answered<>(
                    new RangeAnswer(new Header(1, 1, revision, 1), List.of(key)));
        }

        @Override
        public KvReply<TxnAnswer> txn(Txn txn, Duration timeout) {
            return new KvReply.NotApplied<>(KvReply.Cause.REJECTED, "read-only");
        }

        @Override
        public KvReply<GrantAnswer> leaseGrant(long ttlSeconds, Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public KvReply<KeepAliveAnswer> leaseKeepAliveOnce(long leaseId, Duration timeout) {
            throw new UnsupportedOperationException();
        }
    }
}
