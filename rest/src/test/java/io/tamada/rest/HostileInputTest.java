package io.tamada.rest;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.port.ControlStore;
import io.tamada.core.postgres.ServerProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Whatever is sent, the answer says that it is wrong, nothing changes, and health checks go on.
@Tag("slow")
class HostileInputTest {

    private static final ControlStore.StoredConfig CONFIG =
            new ControlStore.StoredConfig("{\"ttl\":30}", 4);

    private static final int LARGE = 2 << 20;

    private final ApiFixture world = new ApiFixture();
    private int port;
    private RestServer server =
            new RestServer(world::settings, world.api(), world.failsafe(), world.control());

    @BeforeEach
    void serve() {
        world.process = new ServerProcess.Answering(world.primaryStatus());
        world.primary();
        world.store.config = CONFIG;
        server.stop();
        server = new RestServer(world::settings, world.api(), world.failsafe(), world.control());
        port = ((RestServer.ListenResult.Listening) server.start()).port();
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private void assertRefused(String method, String path, String body) throws IOException {
        RawClient.RawClientResponse response = RawClient.command(port, method, path, body);
        assertThat(response.status())
                .as("%s %s: %s", method, path, response.body())
                .isBetween(400, 499);
        assertThat(response.body()).doesNotContain("Exception", "\tat ", "java.");
        assertNothingHasChanged();
    }

    private void assertNothingHasChanged() {
        assertThat(world.store.requests).isEmpty();
        assertThat(world.store.config).isEqualTo(CONFIG);
        assertThat(world.serverRequests.latest()).isNull();
        assertThat(world.reloads).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{",
                "[]",
                "null",
                "7",
                "\"text\"",
                "{\"leader\":\"node-a\"} {}",
                "{'leader':'node-a'}",
                "{\"leader\":\"node-a\",}",
                "\u0000\u0001\u0002",
                "<xml/>"
            })
    void aBodyThatIsNoJsonObject(String body) throws IOException {
        assertRefused("POST", "/switchover", body);
        assertRefused("POST", "/failover", body);
        assertRefused("PATCH", "/config", body);
        assertRefused("PUT", "/config", body);
        assertRefused("POST", "/restart", body);
        assertRefused("POST", "/reinitialize", body);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    POST  | /switchover | {"leader":["node-a"]}
                    POST  | /switchover | {"leader":{"a":1}}
                    POST  | /switchover | {"leader":"node-a","candidate":[]}
                    POST  | /switchover | {"leader":"node-a","scheduled_at":{"a":1},"candidate":"nobody"}
                    POST  | /switchover | {"leader":"node-a","scheduled_at":"1999-01-01T00:00:00Z"}
                    POST  | /switchover | {"leader":"../../x"}
                    POST  | /failover   | {"candidate":"nobody"}
                    POST  | /failover   | {"candidate":7.5}
                    POST  | /restart    | {"schedule":"1999-01-01T00:00:00Z"}
                    POST  | /restart    | {"schedule":"soon"}
                    POST  | /restart    | {"schedule":[1]}
                    POST  | /restart    | {"timeout":"a while"}
                    POST  | /restart    | {"timeout":-5}
                    POST  | /restart    | {"role":"king"}
                    POST  | /restart    | {"postgres_version":"newest"}
                    POST  | /restart    | {"restart_pending":"t"}
                    POST  | /restart    | {"restart_pending":2}
                    POST  | /restart    | {"restart_pending":"maybe"}
                    POST  | /restart    | {"restart_pending":null}
                    POST  | /restart    | {"schedule":""}
                    POST  | /restart    | {"schedule":null}
                    POST  | /reinitialize | {"force":"maybe"}
                    POST  | /reinitialize | {"frmo-leader":true}
                    POST  | /switchover | {"leader":"node-a","candidat":"node-b"}
                    POST  | /switchover | {"leader":"node-a","schedule":"2099-01-01T00:00:00Z"}
                    POST  | /switchover | {"leader":"node-a","scheduled_at":" "}
                    POST  | /failover   | {"candidate":"node-b","schedulled_at":"2099-01-01T00:00Z"}
                    """)
    void aWrongTypeOrAnUnknownNameOrATimeThatHasPassed(String method, String path, String body)
            throws IOException {
        assertRefused(method, path, body);
    }

    /// Sends these bytes as they are.
    private RawClient.RawClientResponse send(String request, String header, byte[] body)
            throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send(
                    "%s HTTP/1.1\r\nHost: x\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
                            .formatted(request, header, body.length, new String(body, ISO_8859_1)));
            return wire.response("POST");
        }
    }

    private RawClient.RawClientResponse patchCompressed(String body) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(bytes)) {
            gzip.write(body.getBytes(ISO_8859_1));
        }
        return send("PATCH /config", "Content-Encoding: gzip", bytes.toByteArray());
    }

    @Test
    void aBodyThatIsNotUtf8IsRefused() throws IOException {
        String body = "{\"name\":\"caf\u00e9\"}";
        for (String request : List.of("PATCH /config", "PUT /config", "POST /restart")) {
            RawClient.RawClientResponse response =
                    send(request, "Accept: */*", body.getBytes(ISO_8859_1));
            assertThat(response.status()).isEqualTo(400);
            assertThat(response.body()).contains("not valid UTF-8");
        }
        assertThat(patchCompressed(body).body()).contains("not valid UTF-8");
        assertNothingHasChanged();

        assertThat(send("PATCH /config", "Accept: */*", body.getBytes(UTF_8)).status())
                .isEqualTo(200);
    }

    @Test
    void aCompressedBodyHasTheLimitsOfAPlainOne() throws IOException {
        assertThat(patchCompressed("{\"a\":[" + "0,".repeat(60_000) + "0]}").status())
                .isEqualTo(413);
        assertThat(send("PATCH /config", "Content-Encoding: gzip", "{}".getBytes(UTF_8)).status())
                .isEqualTo(400);
        assertNothingHasChanged();

        assertThat(patchCompressed("{\"ttl\":40}").status()).isEqualTo(200);
    }

    @Test
    void aHugeBodyIsNotRead() throws IOException {
        for (String path : List.of("/config", "/switchover", "/failsafe")) {
            try (RawClient wire = new RawClient(port)) {
                wire.send(
                        (path.equals("/config") ? "PATCH " : "POST ")
                                + path
                                + " HTTP/1.1\r\nHost: x\r\nContent-Length: "
                                + LARGE
                                + "\r\n\r\n{\"a\":\"");
                RawClient.RawClientResponse response = wire.response("POST");
                assertThat(response.status()).isEqualTo(413);
                assertThat(response.body()).contains("larger than 1048576 bytes");
            }
        }
        assertNothingHasChanged();
    }

    @Test
    void aBodyInPartsEndsAtTheSameSize() throws IOException {
        try (RawClient wire = new RawClient(port)) {
            wire.send("PATCH /config HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n");
            String part = "10000\r\n" + " ".repeat(0x10000) + "\r\n";
            for (int sent = 0; sent <= 1 << 20; sent += 0x10000) {
                wire.send(part);
            }
            RawClient.RawClientResponse response = wire.response("PATCH");
            assertThat(response.status()).isEqualTo(413);
            assertThat(response.body()).contains("larger than 1048576 bytes");
        }
        assertNothingHasChanged();
    }

    @Test
    void howDeepABodyMayBeIsSaid() throws IOException {
        String deep = "{\"a\":".repeat(51) + "1" + "}".repeat(51);
        assertThat(RawClient.command(port, "PATCH", "/config", deep).body())
                .contains("nested more than 50 levels deep");
        assertNothingHasChanged();
    }

    @Test
    void aConfigurationThatEtcdWouldNotTakeIsRefusedWithItsSize() throws IOException {
        String large = "{\"a\":\"" + "x".repeat(500_000) + "\"}";
        RawClient.RawClientResponse response = RawClient.command(port, "PATCH", "/config", large);
        assertThat(response.status()).isEqualTo(413);
        assertThat(response.body()).contains("the limit is 500000");
        assertNothingHasChanged();
    }

    @Test
    void anAbyssOfBracketsIsRefusedAsAnythingElse() throws IOException {
        String deep = "{\"a\":".repeat(100_000) + "1" + "}".repeat(100_000);
        assertRefused("PATCH", "/config", deep);
        assertRefused("POST", "/switchover", deep);
    }

    @Test
    void healthChecksGoOnMeanwhile() throws Exception {
        List<Thread> attackers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            attackers.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (int n = 0; n < 200; n++) {
                                    try {
                                        RawClient.command(port, "PATCH", "/config", "{{{{");
                                        RawClient.command(port, "POST", "/switchover", "[]");
                                    } catch (IOException _) {
                                        // Turned away, which is as good.
                                    }
                                }
                            }));
        }
        List<Long> millis = new ArrayList<>();
        try (RawClient wire = new RawClient(port)) {
            do {
                long began = System.nanoTime();
                assertThat(wire.request("GET", "/primary").status()).isEqualTo(200);
                millis.add((System.nanoTime() - began) / 1_000_000);
            } while (attackers.stream().anyMatch(Thread::isAlive));
        }
        millis.sort(null);
        assertThat(millis.get(millis.size() * 9 / 10)).as("nine of ten, in ms").isLessThan(100);
        assertNothingHasChanged();
    }
}
