package io.tamada.features.observability.monitoring;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterPoolingSettings;
import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.FakeMemberApi;
import io.tamada.features.observability.StandaloneContext;
import io.tamada.features.observability.events.EventLog;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

class AgentMonitoringTest {

    private static final JsonNode CLUSTER =
            ApiJson.parse(
                    """
                    {"scope": "shop", "members": [{"name": "a", "port": 5432}, {"name": "b"}, {"name": "c"}]}\
                    """);

    private final List<LeaderTerm> terms = new ArrayList<>();
    private final FakeMemberApi api =
            new FakeMemberApi(
                    200,
                    "{\"state\": \"serving\", \"tamada\": {\"guard\": {\"state\": \"armed\"}}}");
    private final Path directory;
    private final StandaloneContext context;
    private final ClusterScene scene;
    private final AgentMonitoring monitoring;
    private EventLog events = EventLog.of("");

    AgentMonitoringTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        context = new StandaloneContext(directory);
        scene = context.scene;
        monitoring = new AgentMonitoring(context, () -> events, () -> terms);
        for (String name : List.of("a", "b", "c")) {
            scene.change(name, member -> member.withApiUrl(api.url()));
        }
    }

    @AfterEach
    void stop() {
        context.close();
        api.close();
    }

    private JsonNode overview(Snapshot snapshot) {
        return ApiJson.MAPPER.valueToTree(monitoring.overview(snapshot, CLUSTER));
    }

    private JsonNode overview() {
        return overview(scene.snapshot());
    }

    private void cycle() {
        monitoring.observed(scene.snapshot());
    }

    private static LeaderTerm term(long epoch, String began) {
        return new LeaderTerm(
                new MemberName("a"), epoch, 1, new LeaderTerm.Transition(began, "", "", ""), null);
    }

    @Test
    void theOverviewExtendsTheClusterDocument() {
        terms.addAll(List.of(term(4, "earlier"), term(10, "current"), term(12, "later")));
        Snapshot snapshot = scene.snapshot();
        context.monitoring().proxyChecks().add(InetAddress.ofLiteral("127.0.0.1"), "", scene.now());
        scene.pass(2);

        JsonNode overview = overview(snapshot);

        assertThat(overview.path("scope").asString("")).isEqualTo("shop");
        assertThat(overview.at("/members/0/port").asInt(0)).isEqualTo(5432);
        assertThat(overview.path("leader").asString("")).isEqualTo("a");
        assertThat(overview.path("since").asString("")).isEqualTo("current");
        assertThat(overview.path("age_ms").asLong(0)).isEqualTo(2000);
        assertThat(overview.path("etcd")).hasToString("[\"127.0.0.1:1\"]");
        assertThat(overview.at("/proxies/0/age_ms").asLong(0)).isEqualTo(2000);
        scene.expireLeader();
        assertThat(overview().has("since")).isFalse();
    }

    @Test
    void aMemberThatOnlyTheEventsMentionIsShownAsAbsent() {
        events = EventLog.of("{\"told\": {\"members\": {\"d\": \"UNHEALTHY\"}}}");

        JsonNode absent = overview().at("/members/3");

        assertThat(absent.propertyNames())
                .containsExactly("name", "role", "state", "candidate", "trouble");
        assertThat(absent.toString()).contains("\"role\":\"absent\",\"state\":\"gone\"");
        assertThat(overview().path("sentence").asString("")).contains("Unhealthy: d.");
    }

    @Test
    void theOverviewFollowsAReloadAndContainsNoPassword() {
        assertThat(overview().path("needs_password")).hasToString("false");
        context.settings =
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
                        return overview().at("/members/0/guard").asString("").equals("armed");
                    });
            assertThat(overview().at("/members/2/state").asString("")).isEqualTo("no answer");
        }
    }

    @Test
    void poolersAreListedOnlyWhilePoolingIsEnabled() throws InterruptedException {
        assertThat(overview().has("poolers")).isFalse();
        scene.view =
                scene.view.withConfig(
                        ClusterConfig.DEFAULTS.withPooling(
                                ClusterPoolingSettings.OFF.withEnabled(true)));
        await(
                "a serving pooler",
                () -> {
                    scene.pass(1);
                    return overview()
                            .path("poolers")
                            .findValuesAsString("state")
                            .contains("serving");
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
}
