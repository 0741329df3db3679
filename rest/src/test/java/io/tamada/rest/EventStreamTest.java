package io.tamada.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The cluster's events over HTTP.
@Timeout(60)
class EventStreamTest {

    private final World world = new World();
    private final RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());
    private final int port = ((RestServer.Started.Listening) server.start()).port();

    EventStreamTest() {
        world.monitoring.events.addAll(
                List.of(new Monitoring.Event(1, "1"), new Monitoring.Event(2, "2")));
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
        assertThat(Wire.once(port, "GET", "/events?after=").body())
                .isEqualToIgnoringWhitespace("[1,2]");
        assertThat(firstData("?after=", "")).isEqualTo("data: 1");
        assertThat(firstData("?after=1", "")).isEqualTo("data: 2");
    }

    @Test
    void aCursorFromAnEarlierNumberingGetsAllEvents() throws IOException {
        assertThat(Wire.once(port, "GET", "/events?after=2").body()).isEqualTo("[]");
        assertThat(Wire.once(port, "GET", "/events?after=70").body())
                .isEqualToIgnoringWhitespace("[1,2]");
        assertThat(firstData("", "70")).isEqualTo("data: 1");
    }

    @Test
    void aClientThatDisconnectsFreesItsStream() throws IOException {
        for (int client = 0; client < 100; client++) {
            assertThat(firstData("", "0")).as("client %d", client).isEqualTo("data: 1");
        }
    }
}
