package io.tamada.features.observability.journal;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tamada.core.decision.RuleId;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.LoginFailure;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.ServerProcess;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.Storage;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.http.WebRequests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IncidentsTest {

    private final ClusterScene scene = new ClusterScene();
    private final List<String> noted = new ArrayList<>();
    private final SnapshotEvents detector = new SnapshotEvents();
    private final Incidents incidents = new Incidents(this::note, scene, new WebRequests());

    private void note(JournalEntry event) {
        if (event.kind() == JournalEntry.EntryKind.CAUSE) {
            noted.add(event.fields().get("cause") + ": " + event.fields().get("what"));
        }
    }

    /// Returns the causes that one more cycle of the HA loop adds to the journal.
    private List<String> cycle() {
        noted.clear();
        detector.changes(scene.snapshot(), Instant.EPOCH).forEach(this::note);
        incidents.observed(scene.snapshot());
        return noted.stream().map(line -> line.substring(0, line.indexOf(':'))).toList();
    }

    private void server(ServerProcess process, ServerTask task) {
        scene.postgres = new LocalPostgres(scene.postgres.directory(), process, task);
    }

    /// Starts the API of the member `a`, which answers every request with this body.
    private HttpServer api(String body) throws IOException {
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, body.length());
                        exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
                    }
                });
        api.start();
        String url = "http://127.0.0.1:" + api.getAddress().getPort() + "/patroni";
        scene.change("a", member -> member.withApiUrl(url));
        return api;
    }

    @Test
    void aCauseIsNotedWhenItBeginsAndAgainWhenItReturns() {
        assertThat(cycle()).isEmpty();
        scene.storeFailure = "timeout";
        assertThat(cycle()).containsExactly("etcd_silent");
        assertThat(noted.getFirst()).endsWith(": timeout");
        assertThat(cycle()).isEmpty();
        scene.storeFailure = null;
        assertThat(cycle()).isEmpty();
        scene.storeFailure = "timeout";
        assertThat(cycle()).containsExactly("etcd_silent");
    }

    @ParameterizedTest
    @CsvSource({"1, true", "29, false"})
    void aServerThatWasFencedAtItsDeadlineIsNoCause(long seconds, boolean isCause) {
        scene.lease = new LeaderLease.Held(scene.now().plus(Duration.ofSeconds(30)));
        server(new ServerProcess.NotAnswering(scene.now(), false), new ServerTask.None());
        assertThat(cycle()).isEmpty();

        scene.pass(seconds);
        server(new ServerProcess.Down(true), new ServerTask.None());

        assertThat(cycle()).isEqualTo(isCause ? List.of("postmaster_died") : List.of());
    }

    @Test
    void failingLoginsAreNotedWithTheServersError() {
        assertThat(cycle()).isEmpty();
        LocalPostgres before = scene.postgres;
        scene.postgres =
                new LocalPostgres(
                        before.directory(),
                        before.process(),
                        before.task(),
                        before.storage(),
                        before.recoveryProgress(),
                        before.leaderSlots(),
                        false,
                        null,
                        new LoginFailure(LoginFailure.Remedy.NONE, "out of memory", scene.now()));
        assertThat(cycle()).containsExactly("logins_fail");
        assertThat(noted.getFirst()).endsWith(": out of memory");
    }

    @Test
    void onlyTheFirstFailureOfAnOperationIsNoted() {
        server(
                new ServerProcess.Down(),
                new ServerTask.Failed(ServerTask.TaskKind.REWIND, scene.now(), "no WAL", 1));
        assertThat(cycle()).containsExactly("operation_failed");
        assertThat(noted.getFirst()).endsWith("rewind: no WAL");
        server(new ServerProcess.Down(), new ServerTask.None());
        assertThat(cycle()).isEmpty();
        server(
                new ServerProcess.Down(),
                new ServerTask.Failed(ServerTask.TaskKind.REWIND, scene.now(), "no WAL", 2));
        assertThat(cycle()).isEmpty();
    }

    @Test
    void diskWalRevisionAndSwitchoverAreRecognized() {
        assertThat(cycle()).isEmpty();
        var removed =
                new RecoveryProgress.RecoveryProblem(
                        RecoveryProgress.RecoveryProblem.ProblemKind.WAL_REMOVED, "segment 7");
        scene.postgres =
                new LocalPostgres(
                        scene.postgres.directory(),
                        scene.postgres.process(),
                        new ServerTask.None(),
                        new Storage(new Storage.Failing("EIO", scene.now()), null, null),
                        new RecoveryProgress(0, false, false, removed));
        scene.view = scene.view.withRevision(3);
        scene.rule = RuleId.SWITCHOVER_HANDS_OVER;

        assertThat(cycle()).containsExactly("storage", "wal_gone", "etcd_went_back", "switchover");
    }

    @Test
    void etcdIsSlowAfterThreeSlowReadsInARow() {
        for (long millis : new long[] {300, 300, 10, 300, 300}) {
            incidents.readIn(Duration.ofMillis(millis));
        }
        assertThat(noted).isEmpty();
        incidents.readIn(Duration.ofMillis(400));
        incidents.readIn(Duration.ofMillis(500));
        assertThat(noted).singleElement().asString().startsWith("etcd_slow").contains("400 ms");
    }

    @Test
    void onlyALateGuardShowsThatTheNodeWasFrozen() {
        incidents.guardFired(Duration.ofMillis(20));
        incidents.guardFired(Duration.ofSeconds(4));
        assertThat(noted)
                .singleElement()
                .asString()
                .startsWith("node_stood_still")
                .contains("4000 ms");
    }

    @Test
    void aLostLeaderIsQueriedToTellADeadAgentFromALiveOne() throws IOException {
        HttpServer api = api("{}");
        try {
            assertThat(cycle()).isEmpty();
            assertThat(incidents.whyGone("a", "its lease expired"))
                    .contains("its agent is responding");
        } finally {
            api.stop(0);
        }
        assertThat(incidents.whyGone("a", "its lease expired"))
                .contains("the agent is not running");
        assertThat(incidents.whyGone("never seen", "its lease expired"))
                .contains("it crashed, hung or lost its network connection");
        assertThat(noted).hasSize(3).allMatch(line -> line.startsWith("leader_gone"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{\"member\": \"a\"}|cut_off", "{\"store_failure\": \"x\"}|etcd_down"})
    void afterOneTtlTheOtherMembersShowWhetherEtcdIsDown(String why, String cause)
            throws IOException {
        HttpServer api = api(why);
        try {
            scene.storeFailure = "timeout";
            Snapshot lastRead = scene.snapshot();
            incidents.whoIsUnreachable(lastRead);
            assertThat(noted).isEmpty();

            scene.pass(30);
            incidents.whoIsUnreachable(lastRead);
            incidents.whoIsUnreachable(lastRead);
            assertThat(noted).singleElement().asString().startsWith(cause);
        } finally {
            api.stop(0);
        }
    }

    @Test
    void theMembersAreAskedAgainIfNoneHasResponded() throws IOException {
        HttpServer api = api("{\"member\": \"a\"}");
        try {
            api.createContext("/why", HttpExchange::close);
            scene.storeFailure = "timeout";
            Snapshot lastRead = scene.snapshot();
            scene.pass(30);
            incidents.whoIsUnreachable(lastRead);
            assertThat(noted).isEmpty();

            api.removeContext("/why");
            incidents.whoIsUnreachable(lastRead);
            assertThat(noted).singleElement().asString().startsWith("cut_off");
        } finally {
            api.stop(0);
        }
    }
}
