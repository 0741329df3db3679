package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.micronaut.core.util.NativeImageUtils;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ProbeResultHolder.ProbeReading;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.os.FreePorts;
import io.tamada.rest.health.ProxyCheckLog.ProxyUsage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RestServerTest {

    private static final ApiFixture WORLD = new ApiFixture();
    private static final RestServer SERVER =
            new RestServer(WORLD::settings, WORLD.api(), WORLD.failsafe(), WORLD.control());
    private static int port;

    @BeforeAll
    static void start() {
        port = ((RestServer.ListenResult.Listening) SERVER.start()).port();
    }

    @AfterAll
    static void stop() {
        SERVER.stop();
    }

    @BeforeEach
    void primary() {
        WORLD.configKnown = true;
        WORLD.failsafeMode = false;
        WORLD.probe.onDemand(() -> {});
        WORLD.primary();
    }

    @Test
    void theFirstRequestDoesNotWaitForTheFlightRecorder() {
        assertThat(NativeImageUtils.JFR_AVAILABLE).isFalse();
        assertThat(NativeImageUtils.inImageCode()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/primary", "/patroni", "/cluster"})
    void aClientThatClosesItsOutputAfterAReadGetsTheResponse(String path) throws IOException {
        for (int i = 0; i < 20; i++) {
            try (RawClient wire = new RawClient(port)) {
                wire.send("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n");
                wire.closeOutput();
                assertThat(wire.response("GET").status()).isEqualTo(200);
                assertThat(wire.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    void aCheckOfThePrimaryIsRecordedWithTheStateOfTheProxy() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("GET /primary HTTP/1.1\r\nHost: x\r\nX-Haproxy-Server-State: UP\r\n\r\n");
            assertThat(wire.response("GET").status()).isEqualTo(200);
        }
        assertThat(WORLD.monitoring.proxyChecks().recent(WORLD.now()))
                .extracting(ProxyUsage::state)
                .containsExactly("UP");
    }

    @Test
    void theFailoverCountIsExportedOnceItHasBeenPublished() throws IOException {
        assertThat(RawClient.once(port, "GET", "/metrics").body())
                .contains("patroni_primary")
                .doesNotContain("patroni_failover_count");

        WORLD.monitoring.publish(new MonitoringState.EventTotals(3, Set.of()));

        assertThat(RawClient.once(port, "GET", "/metrics").body())
                .containsPattern("patroni_failover_count\\{.*} 3");
    }

    @Test
    void oneConnectionAnswersManyRequests() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            for (int i = 0; i < 3; i++) {
                RawClient.RawClientResponse response = wire.request("GET", "/primary");
                assertThat(response.status()).isEqualTo(200);
                assertThat(response.head()).contains("content-type: application/json");
                assertThat(response.head()).contains("x-site: north");
                assertThat(response.body()).contains("\"role\":\"primary\"");
            }
            assertThat(wire.request("GET", "/replica").status()).isEqualTo(503);
            assertThat(wire.request("HEAD", "/primary").status()).isEqualTo(200);
            RawClient.RawClientResponse options = wire.request("OPTIONS", "/primary");
            assertThat(options.status()).isEqualTo(200);
            assertThat(options.body()).isEmpty();
            assertThat(wire.request("POST", "/switchover").status()).isEqualTo(411);
            assertThat(wire.request("GET", "/primary").status()).isEqualTo(200);
        }
    }

    @Test
    void requestsThatAreSentAheadAreAnsweredInOrder() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            String host = " HTTP/1.1\r\nHost: x\r\n\r\n";
            wire.send("GET /primary" + host + "OPTIONS /replica" + host + "GET /nothing" + host);
            assertThat(wire.response("GET").status()).isEqualTo(200);
            assertThat(wire.response("OPTIONS").status()).isEqualTo(503);
            assertThat(wire.response("GET").status()).isEqualTo(404);
        }
    }

    private static String askedBy(String agent) throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("GET /patroni HTTP/1.1\r\nHost: x\r\nUser-Agent: " + agent + "\r\n\r\n");
            String body = wire.response("GET").body();
            assertThat(wire.request("GET", "/health").status()).isEqualTo(200);
            return body;
        }
    }

    /// In a race the position of a second ago may lack what only this member has.
    @ParameterizedTest
    @ValueSource(strings = {"Patroni/4.0.4 Python/3.11.2 Linux", "Tamada/0.1"})
    void anAgentIsToldWhatTheServerSaysAfterItWasAsked(String agent) throws IOException {
        Lsn before = WORLD.received;
        Lsn later = new Lsn(before.value() + 4096);
        WORLD.standby();
        WORLD.pass(Duration.ofMillis(500));
        WORLD.probe.onDemand(() -> {
            WORLD.received = later;
            WORLD.standby();
        });
        assertThat(askedBy("curl/8.5")).contains("\"received_location\":" + before.value());
        assertThat(askedBy(agent)).contains("\"received_location\":" + later.value());
        WORLD.received = before;
    }

    @ParameterizedTest
    @CsvSource({"OPEN, 200", "SHUT, 503"})
    void aCheckAtTheEndOfTheBootstrapWaitsBrieflyForTheServerToOpen(
            ClientAdmission then, int status) throws IOException {
        ApiFixture fresh = new ApiFixture();
        fresh.primaryTimeline = Timeline.FIRST;
        fresh.synchronous = new ServerStatus.SyncStatus("", ClientAdmission.SHUT, true);
        fresh.primary();
        fresh.probe.onDemand(() -> {
            fresh.pass(Duration.ofSeconds(1));
            fresh.synchronous = new ServerStatus.SyncStatus("", then, true);
            fresh.primary();
        });
        RestServer own =
                new RestServer(fresh::settings, fresh.api(), fresh.failsafe(), fresh.control());
        try {
            int ownPort = ((RestServer.ListenResult.Listening) own.start()).port();
            assertThat(RawClient.once(ownPort, "GET", "/primary").status()).isEqualTo(status);
        } finally {
            own.stop();
        }
    }

    /// The dashboard would report an agent that waits for a slow server as not responding.
    @Test
    void aMonitorDoesNotWaitForTheServer() {
        WORLD.standby();
        WORLD.pass(Duration.ofMillis(500));
        WORLD.probe.onDemand(() -> WORLD.pass(Duration.ofSeconds(1)));

        assertThat(
                        new WebRequests()
                                .get(
                                        List.of("http://127.0.0.1:%d/patroni".formatted(port)),
                                        Duration.ofSeconds(30)))
                .singleElement()
                .asString()
                .contains("received_location");
    }

    @Test
    void anAgentIsToldNoPositionThatWasReadBeforeItAsked() throws IOException {
        WORLD.standby();
        WORLD.pass(Duration.ofMillis(500));
        WORLD.probe.onDemand(() -> WORLD.pass(Duration.ofSeconds(1)));
        assertThat(askedBy("Tamada/0.1")).doesNotContain("location");
    }

    @ParameterizedTest
    @ValueSource(strings = {"GET", "HEAD", "OPTIONS"})
    void aCheckInTheOldProtocolIsAnsweredAndTheConnectionClosed(String method) throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send(method + " /primary HTTP/1.0\r\n\r\n");
            RawClient.RawClientResponse response = wire.response(method);
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.head()).contains("connection: close");
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void theOldProtocolMayAskToKeepTheConnection() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            for (int i = 0; i < 2; i++) {
                wire.send("GET /primary HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
                assertThat(wire.response("GET").head()).contains("connection: keep-alive");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/, 200",
        "/primary, 200",
        "/primary/, 200",
        "/read-write, 200",
        "/master, 200",
        "/leader, 200",
        "/standby-leader, 503",
        "/standby_leader, 503",
        "/replica, 503",
        "/read-only, 200",
        "/sync, 503",
        "/synchronous, 503",
        "/read-only-sync, 200",
        "/read-only-synchronous, 200",
        "/quorum, 503",
        "/read-only-quorum, 200",
        "/async, 503",
        "/asynchronous, 503",
        "/health, 200",
        "/liveness, 200",
        "/readiness, 200",
        "/patroni, 200",
        "/cluster, 200",
        "/history, 200",
        "/config, 200",
        "/metrics, 200",
        "/failsafe, 502",
        "/x-primary-y, 404",
        "/primary?x=%zz, 400",
        "/switchover, 405"
    })
    void everyPathOfTheContractAnswersOnAPrimary(String path, int status) throws IOException {
        assertThat(RawClient.once(port, "GET", path).status()).isEqualTo(status);
    }

    @Test
    void theLeaseIsLookedAtWhenTheRequestArrives() throws IOException {
        assertThat(RawClient.once(port, "OPTIONS", "/primary").status()).isEqualTo(200);
        WORLD.pass(Duration.ofSeconds(30));
        WORLD.probe.publish(
                new ProbeReading(WORLD.primaryStatus(), WORLD.now, MemberState.RUNNING));
        assertThat(RawClient.once(port, "OPTIONS", "/primary").status()).isEqualTo(503);
        assertThat(RawClient.once(port, "GET", "/primary").body())
                .contains("does not hold the leader lock, or its lease has expired");
    }

    @Test
    void bodiesFollowTheSnapshotAndTheProbe() throws IOException {
        assertThat(RawClient.once(port, "GET", "/patroni").body()).contains("\"role\":\"primary\"");
        WORLD.standby();
        assertThat(RawClient.once(port, "GET", "/patroni").body()).contains("\"role\":\"replica\"");
        WORLD.pass(Duration.ofSeconds(4));
        assertThat(RawClient.once(port, "GET", "/patroni").body())
                .contains("\"state\":\"unknown\"");
    }

    @Test
    void theConfigurationIsShownAsItIsStored() throws IOException {
        assertThat(RawClient.once(port, "GET", "/config").body())
                .isEqualTo("{\"ttl\":30,\"postgresql\":{\"use_pg_rewind\":true}}");
        WORLD.configKnown = false;
        WORLD.publish();
        assertThat(RawClient.once(port, "GET", "/config").status()).isEqualTo(502);
    }

    @Test
    void theFailsafeMembersAreShownWhileTheModeIsOn() throws IOException {
        WORLD.failsafeMode = true;
        WORLD.publish();
        assertThat(RawClient.once(port, "GET", "/failsafe").body())
                .isEqualTo("{\"node-a\":\"http://10.1.0.11:8008/patroni\"}");
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /nothing, 404",
        "PUT, /primary, 405",
        "DELETE, /cluster, 405",
        "PATCH, /switchover, 405",
        "POST, /config, 405",
        "TRACE, /primary, 405"
    })
    void whatHasNoPlaceIsRefusedInWords(String method, String path, int status) throws IOException {
        RawClient.RawClientResponse response = RawClient.once(port, method, path);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.head()).contains("content-type: application/json");
        assertThat(response.head()).contains("x-site: north");
        assertThat(response.body()).startsWith("{\"error\":\"");
        assertThat(response.head().contains("\r\nallow: ")).isEqualTo(status == 405);
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /config, 'get, head, options, patch, put'",
        "GET, /switchover, 'post, delete'",
        "PUT, /pooler/read-only, 'get, head, options'",
        "POST, /replica, 'get, head, options'"
    })
    void aPathNamesItsMethods(String method, String path, String allowed) throws IOException {
        assertThat(RawClient.once(port, method, path).head())
                .contains("\r\nallow: " + allowed + "\r\n");
    }

    @Test
    void pipelinedRequestsWaitForTheControllerBeforeThem() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            String host = " HTTP/1.1\r\nHost: x\r\n\r\n";
            wire.send(
                    ("GET /config" + host + "GET /replica" + host + "HEAD /cluster" + host)
                            .repeat(50));
            for (int i = 0; i < 50; i++) {
                assertThat(wire.response("GET").body()).startsWith("{\"ttl\":30");
                assertThat(wire.response("GET").status()).isEqualTo(503);
                assertThat(wire.response("HEAD").status()).isEqualTo(200);
            }
            assertThat(wire.request("GET", "/history").status()).isEqualTo(200);
        }
    }

    @Test
    void aCommandWithABodyOfAnyTypeGetsItsAnswer() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send(
                    "POST /switchover HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n"
                            + "Content-Type: application/x-www-form-urlencoded\r\n\r\n{}");
            assertThat(wire.response("POST").status()).isEqualTo(400);
            assertThat(wire.request("GET", "/primary").status()).isEqualTo(200);
        }
    }

    @Test
    void aReadWithABodyIsAnsweredAndTheBodyIgnored() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("GET /primary HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nhello");
            assertThat(wire.response("GET").status()).isEqualTo(200);
            assertThat(wire.request("GET", "/primary").status()).isEqualTo(200);
        }
    }

    @Test
    void whatIsTooLargeIsRefusedAndTheConnectionClosed() throws IOException {
        refused("GET /" + "a".repeat(5000) + " HTTP/1.1\r\nHost: x\r\n\r\n", 414);
        refused("GET /primary HTTP/1.1\r\nX-Long: " + "a".repeat(10_000) + "\r\n\r\n", 431);
        refused("POST /switchover HTTP/1.1\r\nHost: x\r\nContent-Length: 2000000\r\n\r\n", 413);
        refused("nonsense\r\n\r\n", 400);
    }

    private static void refused(String request, int status) throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send(request);
            assertThat(wire.response("GET").status()).isEqualTo(status);
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void anEndlessBodyOnAReadEndsTheConnection() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("GET /primary HTTP/1.1\r\nHost: x\r\nContent-Length: 500000\r\n\r\n");
            assertThat(wire.response("GET").status()).isEqualTo(200);
            wire.send("x".repeat(70_000));
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void beforeTheFirstRoundTheAgentIsAliveAndNothingElse() throws IOException {
        ApiFixture fresh = new ApiFixture();
        fresh.primaryTimeline = Timeline.FIRST;
        RestServer server =
                new RestServer(fresh::settings, fresh.api(), fresh.failsafe(), fresh.control());
        int freshPort = ((RestServer.ListenResult.Listening) server.start()).port();
        try {
            RawClient.RawClientResponse health = RawClient.once(freshPort, "GET", "/health");
            assertThat(health.status()).isEqualTo(503);
            assertThat(health.body()).startsWith("{\"state\":\"starting\"");
            assertThat(RawClient.once(freshPort, "GET", "/liveness").status()).isEqualTo(200);
            assertThat(RawClient.once(freshPort, "GET", "/patroni").status()).isEqualTo(200);
            assertThat(RawClient.once(freshPort, "GET", "/cluster").status()).isEqualTo(503);
            assertThat(RawClient.once(freshPort, "GET", "/config").status()).isEqualTo(502);
        } finally {
            server.stop();
        }
    }

    @Test
    void aPortInUseIsOneLineAndNoException() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            RestServerSettings settings =
                    new SettingsBuilder(WORLD).port(taken.getLocalPort()).build();
            assertThat(
                            new RestServer(
                                            () -> settings,
                                            WORLD.api(),
                                            WORLD.failsafe(),
                                            WORLD.control())
                                    .start())
                    .isEqualTo(
                            new RestServer.ListenResult.Refused(
                                    "listen address 127.0.0.1:"
                                            + taken.getLocalPort()
                                            + " is in use (restapi.listen)"));
        }
    }

    @RepeatedTest(20)
    void aStoppedServerGivesItsPortBack() throws IOException {
        int port = FreePorts.next();
        RestServerSettings settings = new SettingsBuilder(WORLD).port(port).build();
        RestServer first =
                new RestServer(() -> settings, WORLD.api(), WORLD.failsafe(), WORLD.control());
        assertThat(first.start()).isEqualTo(new RestServer.ListenResult.Listening(port));
        first.stop();
        first.stop();
        RestServer second =
                new RestServer(() -> settings, WORLD.api(), WORLD.failsafe(), WORLD.control());
        assertThat(second.start()).isEqualTo(new RestServer.ListenResult.Listening(port));
        assertThat(RawClient.once(port, "GET", "/primary").status()).isEqualTo(200);
        second.stop();
    }
}
