package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.failsafe.FailsafeRequest;
import io.tamada.core.failsafe.FailsafeResponse;
import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.failsafe.FailsafeState.Acknowledgement;
import io.tamada.core.member.MemberName;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.http.PeerTls;
import io.tamada.rest.peer.HttpFailsafePeers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Both sides of `POST /failsafe`, over the wire.
class FailsafeTest {

    private static final Duration TTL = Duration.ofSeconds(20);
    private static final MemberName B = new MemberName("node-b");
    private static final FailsafeRequest CALL =
            new FailsafeRequest(
                    B,
                    "postgres://127.0.0.1:5432/postgres",
                    "http://127.0.0.1:8008/patroni",
                    new TreeMap<>(Map.of("node_a", new Lsn(4096))));

    private final ApiFixture world = new ApiFixture();
    private @Nullable RestServer server;
    private RestServerSettings.@Nullable BasicAuth known;

    @AfterEach
    void stop() {
        if (server != null) {
            server.stop();
        }
    }

    private int serve() {
        server = new RestServer(world::settings, world.api(), world.failsafe(), world.control());
        return ((RestServer.ListenResult.Listening) server.start()).port();
    }

    /// A standby that consents to whoever asks from the loopback.
    private int standby() {
        world.standby();
        world.failsafeState.observed(false);
        world.failsafeState.update(terms("http://127.0.0.1:8008/patroni"));
        return serve();
    }

    private static FailsafeState.AcknowledgementTerms terms(String url) {
        return new FailsafeState.AcknowledgementTerms(
                TTL, null, new TreeMap<>(Map.of("node-b", url)));
    }

    private FailsafeResponse query(int port) {
        SortedMap<String, String> members = new TreeMap<>();
        members.put("node-a", "http://127.0.0.1:" + port + "/patroni");
        List<FailsafeResponse> answers =
                new HttpFailsafePeers(PeerTls.UNVERIFIED, () -> known)
                        .requestAcknowledgements(CALL, members, Duration.ofSeconds(20));
        return answers.getFirst();
    }

    private String refusal(int port) {
        return query(port) instanceof FailsafeResponse.Missing(String _, String reason)
                ? reason
                : "it consents";
    }

    @Test
    void aStandbyConsentsInPatronisWords() throws IOException {
        int port = standby();
        try (RawClient wire = new RawClient(port)) {
            String body = "{\"name\":\"node-b\",\"slots\":{}}";
            wire.send(
                    "POST /failsafe HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n"
                            + "Content-Length: "
                            + body.length()
                            + "\r\n\r\n"
                            + body);
            RawClient.RawClientResponse response = wire.response("POST");
            assertThat(response.status()).isEqualTo(200);
            assertThat(response.body()).isEqualTo("Accepted");
            assertThat(response.head()).contains("content-type: text/html");
            assertThat(response.head())
                    .contains("\r\nlsn: " + ApiFixture.LEADER_LSN.value() + "\r\n");
        }
        assertThat(world.failsafeState.acknowledgement(world.now))
                .isEqualTo(new Acknowledgement(B, world.now.plus(TTL)));
        assertThat(world.failsafeAcknowledgements).isEqualTo(1);
    }

    @Test
    void theAskerHearsForHowLongAndHowFarTheDataReach() {
        assertThat(query(standby()))
                .isEqualTo(new FailsafeResponse.Accepted("node-a", TTL, ApiFixture.LEADER_LSN));
    }

    @Test
    void aPrimaryAndOneThatTriesToLeadRefuse() {
        int port = standby();
        assertThat(world.failsafeState.claim(world.now)).isTrue();
        assertThat(refusal(port)).isEqualTo("HTTP status 500: Running as a leader");
        world.failsafeState.unclaim();
        world.primary();
        assertThat(refusal(port)).isEqualTo("HTTP status 500: Running as a leader");
    }

    @Test
    void withoutTheModeTheAnswerIs502() {
        int port = standby();
        world.failsafeState.update(
                new FailsafeState.AcknowledgementTerms(
                        null, null, terms("http://127.0.0.1/").known()));
        assertThat(refusal(port)).startsWith("HTTP status 502");
        world.primary();
        assertThat(refusal(port)).as("whoever is asked").startsWith("HTTP status 502");
    }

    @Test
    void whoIsNotAtAMembersAddressIsTurnedAway() {
        int port = standby();
        world.failsafeState.update(terms("http://10.1.0.12:8008/patroni"));
        assertThat(refusal(port)).startsWith("HTTP status 403").contains("127.0.0.1");
        assertThat(world.failsafeState.acknowledgement(world.now)).isNull();
        world.failsafeState.update(terms("http://localhost:8008/patroni"));
        assertThat(query(port)).isInstanceOf(FailsafeResponse.Accepted.class);
    }

    @Test
    void whereALoginIsAskedForItDecides() {
        world.login = new RestServerSettings.BasicAuth("admin", "secret");
        int port = standby();
        world.failsafeState.update(terms("http://10.1.0.12:8008/patroni"));
        assertThat(refusal(port)).startsWith("HTTP status 401");
        known = new RestServerSettings.BasicAuth("admin", "wrong");
        assertThat(refusal(port)).startsWith("HTTP status 401");
        known = world.login;
        assertThat(query(port)).isInstanceOf(FailsafeResponse.Accepted.class);
    }

    @Test
    void aReloadChangesThePasswordAndTheHeaders() throws IOException {
        world.login = new RestServerSettings.BasicAuth("admin", "old");
        int port = standby();
        known = new RestServerSettings.BasicAuth("admin", "new");
        assertThat(refusal(port)).startsWith("HTTP status 401");
        assertThat(RawClient.once(port, "GET", "/health").head()).contains("x-site: north");

        world.login = known;
        world.site = "south";
        assertThat(query(port)).isInstanceOf(FailsafeResponse.Accepted.class);
        assertThat(RawClient.once(port, "GET", "/health").head()).contains("x-site: south");
    }

    @Test
    void aBodyWithoutANameIsMalformed() throws IOException {
        int port = standby();
        assertThat(RawClient.once(port, "POST", "/failsafe").status()).isEqualTo(400);
        world.primary();
        for (String body : List.of("{", "[]", "{\"name\":1}", "{\"name\":\"node-b\"} more")) {
            assertThat(RawClient.command(port, "POST", "/failsafe", body).status())
                    .as(body)
                    .isEqualTo(400);
        }
    }

    @Test
    void whoDoesNotAnswerHasNotConsented() {
        int port = standby();
        if (server != null) {
            server.stop();
        }
        assertThat(query(port)).isInstanceOf(FailsafeResponse.Missing.class);
    }
}
