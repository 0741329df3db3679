package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.failover.LeaderChange;
import io.tamada.core.failover.LeaderChange.Evidence;
import io.tamada.core.lease.LeaseState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.observability.events.EventLog;
import io.tamada.platform.http.WebRequests.WebResult;
import io.tamada.rest.api.ApiJson;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// What the dashboard says at each step of a change of leader.
class OverviewTest {

    private static final WebResult ANSWERS = new WebResult.Responded(200, "{}");
    private static final WebResult NO_ANSWER = new WebResult.NoResponse("timeout");
    private static final EventLog NO_EVENTS = EventLog.of("");

    private final ClusterScene scene = new ClusterScene();
    private final PredecessorTracker tracker = new PredecessorTracker();
    private final StreamingTracker streaming = new StreamingTracker();
    private final Map<String, WebResult> live =
            new HashMap<>(Map.of("a", ANSWERS, "b", ANSWERS, "c", ANSWERS));
    private Duration responseAge = Duration.ZERO;
    private @Nullable LeaseState lease;
    private @Nullable EtcdHealth etcd = new EtcdHealth(3, List.of());

    private JsonNode overview() {
        tracker.observed(scene.view, Evidence.none(0), scene.now());
        streaming.observed(scene.view, Evidence.none(0), scene.now());
        Evidence evidence =
                Overview.withAnswers(Evidence.none(0), scene.view, live)
                        .withLease(lease)
                        .withPredecessor(tracker.predecessor(scene.view, NO_EVENTS, scene.now()));
        ArrayNode rows = ApiJson.MAPPER.createArrayNode();
        scene.view.members().forEach(member -> rows.addObject().put("name", member.name().value()));
        Overview overview =
                new Overview(
                        scene.snapshot(),
                        live,
                        evidence,
                        etcd,
                        streaming.primaryIsNew(scene.now()),
                        streaming.streamingHadStopped(scene.now().minus(responseAge)));
        var members = overview.members(rows, Set.of());
        var etcdHealth = overview.etcdHealth(Map.of("0f", "c"));
        ObjectNode json = ApiJson.MAPPER.valueToTree(overview.clusterHealth(members, etcdHealth));
        json.set("members", ApiJson.MAPPER.valueToTree(members));
        json.set("etcd_state", ApiJson.MAPPER.valueToTree(etcdHealth));
        json.set("leader_change", ApiJson.MAPPER.valueToTree(overview.leaderChange()));
        return json;
    }

    private void expect(String health, String message, String... troubled) {
        JsonNode overview = overview();
        assertThat(overview.path("sentence").asString("")).isEqualTo(message);
        assertThat(overview.path("health").asString("")).isEqualTo(health);
        assertThat(namesWith("trouble")).containsExactly(troubled);
    }

    private List<String> namesWith(String field) {
        return overview()
                .path("members")
                .valueStream()
                .filter(row -> row.path(field).isString() || row.path(field).asBoolean(false))
                .map(row -> row.path("name").asString(""))
                .toList();
    }

    private void leaseRemains(long seconds) {
        lease =
                new LeaseState(
                        ClusterScene.LEASE_ID, Duration.ofSeconds(30), Duration.ofSeconds(seconds));
    }

    @BeforeEach
    void aHealthyCluster() {
        expect("good", "a is the leader. Failover candidates: b, c.");
    }

    @Test
    void aFailoverNamesWhoTakesOverAndBlamesNoStandby() {
        scene.disconnect("b", "c");
        live.remove("a");
        expect(
                "warning",
                "a holds the leader lock, but may have failed. If it does not recover, a failover follows and b or c takes over.");

        live.put("a", NO_ANSWER);
        leaseRemains(2);
        expect(
                "critical",
                "Failover in progress: the leader a is not responding. Unless it recovers, its lease expires within 3 s, and then b or c takes over.",
                "a");
        assertThat(namesWith("candidate")).containsExactly("b", "c");

        scene.expireLeader();
        expect("critical", "Failover in progress: the leader lock is free, and b or c takes over.");
        scene.elect("b");
        expect("critical", "Failover in progress: b is the new leader and is being promoted.");
        scene.change("b", ClusterScene::primary);
        expect("warning", "Failover in progress: b is the new leader, and c is connecting to it.");

        scene.pass(30);
        expect("warning", "b is the leader. There is no failover candidate. Unhealthy: c.", "c");
    }

    @Test
    void aRequestWithAnOlderViewDoesNotBlameAReconnectingStandby() {
        scene.disconnect("b", "c");
        scene.expireLeader();
        scene.elect("b");
        scene.change("b", ClusterScene::primary);
        var older = scene.view;
        scene.change("c", _ -> ClusterScene.standby("c"));
        scene.view = scene.view.withRevision(older.revision() + 1);
        expect("good", "b is the leader. Failover candidates: c.");

        scene.view = older;
        expect("warning", "Failover in progress: b is the new leader, and c is connecting to it.");
    }

    @Test
    void theReturnOfTheFailedLeaderDoesNotReopenTheFailover() {
        scene.elect("b");
        scene.change("b", ClusterScene::primary);
        scene.change("a", _ -> ClusterScene.standby("a").withState(MemberState.STARTING));
        expect("warning", "b is the leader. Failover candidates: c. Unhealthy: a.", "a");
    }

    @Test
    void anUnreachableLeaderThatRenewsItsLeaseIsNoFailoverYet() {
        live.put("a", NO_ANSWER);
        leaseRemains(25);
        expect(
                "critical",
                "a holds the leader lock, but its agent is not responding (timeout). If it does not recover, a failover follows and b or c takes over.",
                "a");

        leaseRemains(18);
        assertThat(overview().at("/leader_change/phase").asString("")).isEqualTo("lease_expiry");
    }

    @Test
    void aSwitchoverIsShownAsPlannedFromStartToEnd() {
        expectASwitchoverToC();
    }

    private void expectASwitchoverToC() {
        scene.view = scene.view.withFailover(new FailoverRequest("a", "c", null, null, 11));
        expect("warning", "Switchover in progress: a is stepping down, and c takes over.");
        scene.change(
                "a", member -> member.withState(MemberState.STOPPED).withRole(MemberRole.REPLICA));
        scene.disconnect("b", "c");
        expect("warning", "Switchover in progress: a is stepping down, and c takes over.");
        scene.view = scene.view.withLeader(null);
        expect("warning", "Switchover in progress: the leader lock is free, and c takes over.");
        scene.elect("c");
        expect("warning", "Switchover in progress: c is the new leader and is being promoted.");
        scene.change("c", ClusterScene::primary);
        scene.view = scene.view.withFailover(null);
        expect(
                "warning",
                "Switchover in progress: c is the new leader, and a, b are connecting to it.");

        scene.change("a", _ -> ClusterScene.standby("a"));
        scene.change("b", _ -> ClusterScene.standby("b"));
        expect("good", "c is the leader. Failover candidates: a, b.");
    }

    @Test
    void aFailureOfTheNewLeaderDoesNotReopenTheSwitchover() {
        expectASwitchoverToC();
        scene.pass(2);
        responseAge = Duration.ofMillis(300);

        scene.disconnect("a");
        assertThat(overview().path("leader_change").isNull()).isTrue();
        scene.disconnect("b");
        assertThat(overview().path("sentence").asString("")).contains("may have failed");
    }

    @Test
    void onlyAResponseAfterTheStandbysDisconnectedShowsThatTheLeaderIsAlive() {
        responseAge = Duration.ofMillis(300);
        scene.disconnect("b", "c");
        assertThat(overview().path("sentence").asString("")).contains("may have failed");
        assertThat(namesWith("candidate")).containsExactly("b", "c");

        scene.pass(1);
        expect(
                "warning",
                "a is the leader. There is no failover candidate. Unhealthy: b, c.",
                "b",
                "c");
    }

    @Test
    void aLeaderThatDiesDuringASwitchoverMakesItAFailover() {
        scene.view = scene.view.withFailover(new FailoverRequest("a", "c", null, null, 11));
        assertThat(overview().at("/leader_change/kind").asString("")).isEqualTo("switchover");
        scene.expireLeader();
        assertThat(overview().at("/leader_change/kind").asString("")).isEqualTo("failover");
    }

    @Test
    void theShutdownOfTheLeaderIsASwitchover() {
        live.put(
                "a",
                new WebResult.Responded(200, "{\"tamada\": {\"rule\": {\"code\": \"X910\"}}}"));
        scene.change("a", member -> member.withState(MemberState.STOPPING));
        expect("warning", "Switchover in progress: a is shutting down, and b or c takes over.");
    }

    @Test
    void aScheduledSwitchoverIsNotInProgress() {
        scene.view = scene.view.withFailover(new FailoverRequest("a", "c", "later", 5000L, 11));
        expect("good", "a is the leader. Failover candidates: b, c.");
    }

    @Test
    void aRestartOfThePrimaryBlamesNoStandby() {
        scene.change("a", member -> member.withState(MemberState.STARTING));
        scene.disconnect("b", "c");
        expect(
                "critical",
                "a holds the leader lock, but its server is starting. If it does not recover, a failover follows and b or c takes over.",
                "a");
        scene.change("a", member -> member.withState(MemberState.RUNNING));
        expect("good", "a is the leader. Failover candidates: b, c.");
        assertThat(namesWith("waiting")).containsExactly("b", "c");
    }

    @Test
    void noFailoverIsPromisedWhileAutomaticFailoverIsOff() {
        scene.view = scene.view.withConfig(ClusterConfig.DEFAULTS.withAutomaticFailover(false));
        expect(
                "good",
                "a is the leader. Automatic failover is off. Candidates for a switchover: b, c.");
        scene.change("a", member -> member.withState(MemberState.STARTING));
        expect(
                "critical",
                "a holds the leader lock, but its server is starting. Automatic failover is off, so a standby takes over only on request.",
                "a");
    }

    @Test
    void aStandbyThatDoesNotStreamFromAHealthyLeaderIsUnhealthy() {
        scene.disconnect("c");
        expect("warning", "a is the leader. Failover candidates: b. Unhealthy: c.", "c");
    }

    @Test
    void noTakeoverIsPromisedWithoutAnEligibleStandbyOrWhilePaused() {
        scene.expireLeader();
        scene.change("b", member -> member.withWhyNot("it is too far behind"));
        expect("critical", "Failover in progress: the leader lock is free, and c takes over.");

        var running = scene.view;
        scene.view = running.withConfig(ClusterConfig.DEFAULTS.withPause(true));
        expect("critical", "The cluster has no leader, and it is paused.");

        scene.view = running;
        scene.change("c", (Member member) -> member.withState(MemberState.CRASHED));
        expect(
                "critical",
                "The cluster has no leader, and no member is eligible yet (b: it is too far behind; c: its server is crashed).",
                "c");
    }

    @Test
    void etcdIsNotGoodWhileAVoterIsDownOrUnchecked() {
        etcd = new EtcdHealth(3, List.of("0f"));
        expect(
                "warning",
                "a is the leader. Failover candidates: b, c. Reachable voting etcd members: 2 of 3. Unreachable: c. etcd cannot tolerate another failure.");
        assertThat(overview().at("/etcd_state/health").asString("")).isEqualTo("warning");
        etcd = null;
        assertThat(overview().at("/etcd_state/health").asString("")).isEqualTo("info");
        scene.storeFailure = "timeout";
        assertThat(overview().at("/etcd_state/health").asString("")).isEqualTo("critical");
    }

    @Test
    void aViewThatIsNotObservedYetDoesNotInheritTheLastSwitchover() {
        ClusterView ledByA = scene.view.withLeader(new LeaderKey(new MemberName("a"), 10, 10, 1));
        ClusterView ledByB = scene.view.withLeader(new LeaderKey(new MemberName("b"), 20, 20, 2));
        ClusterView ledByC = scene.view.withLeader(new LeaderKey(new MemberName("c"), 30, 30, 3));
        tracker.observed(ledByA, Evidence.none(0), scene.now());
        tracker.observedShutdown(Objects.requireNonNull(ledByA.leader()));
        tracker.observed(ledByB, Evidence.none(0), scene.now());

        assertThat(tracker.predecessor(ledByB, NO_EVENTS, scene.now()))
                .isEqualTo(new LeaderChange.Predecessor("a", true, Duration.ZERO));
        assertThat(tracker.predecessor(ledByC, NO_EVENTS, scene.now()))
                .isEqualTo(new LeaderChange.Predecessor("b", false, Duration.ZERO));
    }
}
