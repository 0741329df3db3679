package io.tamada.features.observability.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.LeaderTerm;
import io.tamada.core.member.MemberName;
import io.tamada.features.observability.events.ClusterEvent;
import io.tamada.rest.ApiFixture;
import io.tamada.rest.RawClient;
import io.tamada.rest.RestServer;
import io.tamada.rest.api.ApiJson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The cluster's events over HTTP.
@Timeout(60)
@Tag("slow")
class EventStreamTest {

    private final ApiFixture world = new ApiFixture();
    private final RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());
    private final FakeEventSource source = new FakeEventSource();
    private final int port;

    EventStreamTest() {
        source.store("a", "b");
        server.provide(source);
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    private List<String> texts(String path) throws IOException {
        return ClusterEvent.listOf(RawClient.once(port, "GET", path).body()).stream()
                .map(ClusterEvent::text)
                .toList();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    /// Opens a stream, reads its first `data` line and closes it. Returns "" for a refusal.
    private String firstData(String query, String lastEventId) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write(
                            "GET /events/stream%s HTTP/1.0\r\nLast-Event-ID: %s\r\n\r\n"
                                    .formatted(query, lastEventId)
                                    .getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .filter(line -> line.startsWith("data: "))
                    .findFirst()
                    .orElse("");
        }
    }

    @Test
    void anEmptyCursorStartsAtTheBeginning() throws IOException {
        assertThat(texts("/events?after=")).containsExactly("a", "b");
        assertThat(firstData("?after=", "")).startsWith("data: {\"seq\":1,");
        assertThat(firstData("?after=1", "")).startsWith("data: {\"seq\":2,");
    }

    @Test
    void aCursorFromAnEarlierNumberingGetsAllEvents() throws IOException {
        assertThat(RawClient.once(port, "GET", "/events?after=2").body()).isEqualTo("[]");
        assertThat(texts("/events?after=70")).containsExactly("a", "b");
        assertThat(firstData("", "70")).startsWith("data: {\"seq\":1,");
    }

    @Test
    void aClientThatDisconnectsFreesItsStream() throws IOException {
        for (int client = 0; client < 100; client++) {
            assertThat(firstData("", "0")).as("client %d", client).startsWith("data: {\"seq\":1,");
        }
    }

    @Test
    void eventsBeginAfterTheCursor() throws IOException {
        assertThat(texts("/events?after=1")).containsExactly("b");
        assertThat(RawClient.once(port, "GET", "/events/stream?after=x").status()).isEqualTo(400);
        assertThat(firstData("?after=0", "1")).startsWith("data: {\"seq\":2,");
    }

    @Test
    void theEventsOfThisNodeAreShownTheNewestLastAndNoMoreThanWanted() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            assertThat(wire.request("GET", "/events").body()).isEqualTo("[]");
            for (int i = 1; i <= 150; i++) {
                source.journal.add("{\"seq\":" + i + "}");
            }
            assertThat(wire.request("GET", "/events?limit=2").body())
                    .isEqualTo("[{\"seq\":149},\n{\"seq\":150}]");
            assertThat(wire.request("GET", "/events").body().lines()).hasSize(100);
            for (String limit : new String[] {"x", "-1", "1e3", "99999999999999999999"}) {
                assertThat(wire.request("GET", "/events?limit=" + limit).status()).isEqualTo(400);
            }
            assertThat(wire.request("POST", "/events").status()).isEqualTo(405);
        }
    }

    @Test
    void whyShowsTheDecisionAndTheTerms() throws IOException {
        world.primary().publish();
        assertThat(RawClient.once(port, "GET", "/why").body())
                .contains("\"decision\":{\"rule\":\"F810\"");
        var term =
                new LeaderTerm(
                        new MemberName("node-b"),
                        7,
                        2,
                        new LeaderTerm.Transition("2026-01-01T00:00:00.000Z", "E710", "s", ""),
                        new LeaderTerm.Transition("2026-01-02T00:00:00.000Z", "R540", "t", "u"));
        WhyDocument why =
                WhyDocument.of(
                        world.api().header(),
                        Objects.requireNonNull(world.snapshots.latest()),
                        Instant.parse("2026-01-02T03:04:05Z"),
                        Instant.parse("2026-01-02T03:00:00Z"),
                        List.of(term));
        assertThat(ApiJson.text(why))
                .contains(
                        "\"member\":\"node-a\"",
                        "\"time\":\"2026-01-02T03:04:05Z\"",
                        "\"decision\":{\"rule\":\"F810\",\"sentence\":\"following the leader\"",
                        "\"since\":\"2026-01-02T03:00:00Z\"",
                        "\"leads\":false,\"leader\":\"node-a\"",
                        "\"leaders\":[{\"leader\":\"node-b\",\"timeline\":2,\"began\":",
                        "\"ended\":{\"at\":\"2026-01-02T00:00:00.000Z\",\"rule\":\"R540\","
                                + "\"sentence\":\"t\",\"because\":\"u\"}");
    }
}
