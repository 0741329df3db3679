package io.tamada.node.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.core.membership.DiscoveryResult;
import io.tamada.core.membership.DiscoveryResult.Listed;
import io.tamada.core.membership.DiscoveryResult.Location;
import io.tamada.core.membership.DiscoveryResult.Unusable;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A location API that lies in every way.
@Timeout(60)
class DiscoverySourcesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofMillis(700);

    private HttpServer server;
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private volatile int status = 200;
    private volatile String body = "";

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    asked.add(exchange.getRequestURI().toString());
                    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
                    try (OutputStream out = exchange.getResponseBody()) {
                        out.write(bytes);
                    }
                });
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private DiscoveryResult query(String application) {
        return of(application, server.getAddress().getPort()).discover(TIMEOUT).getFirst();
    }

    private static DiscoverySources of(String application, int port) {
        return new DiscoverySources(
                application, List.of(URI.create("http://127.0.0.1:" + port)), List.of(), List.of());
    }

    private static String rows(String... rows) {
        return "{\"status\":\"success\",\"data\":[" + String.join(",", rows) + "]}";
    }

    private static String row(String name, String ip) {
        return "{\"name\":\"%s\",\"hash\":\"ab\",\"ip\":\"%s\",\"broadcastedAt\":null}"
                .formatted(name, ip);
    }

    @Test
    void hostsAreReadWithoutThePlatformsPortAndCountOnce() {
        body =
                rows(
                        "{\"name\":\"pg\",\"ip\":\"203.0.113.10:16127\",\"expireAt\":\"2026-05-01T12:05:00.000Z\"}",
                        row("pg", "203.0.113.10:16137"),
                        row("pg", "198.51.100.7"),
                        row("pg", "[2001:db8::1]:16127"),
                        row("pg", "2001:db8::2"));
        assertThat(query("pg"))
                .isInstanceOfSatisfying(
                        Listed.class,
                        listed ->
                                assertThat(listed.locations())
                                        .containsExactly(
                                                new Location(
                                                        "203.0.113.10",
                                                        Instant.parse("2026-05-01T12:05:00Z")
                                                                .toEpochMilli()),
                                                new Location("198.51.100.7", 0),
                                                new Location("2001:db8::1", 0),
                                                new Location("2001:db8::2", 0)));
    }

    @Test
    void anUnknownApplicationIsAnEmptyList() {
        body = rows();
        assertThat(query("pg"))
                .isInstanceOfSatisfying(
                        Listed.class, listed -> assertThat(listed.locations()).isEmpty());
    }

    @Test
    void theNameIsEscapedAndNoTwoQuestionsAreAlike() {
        body = rows();
        query("my.pg");
        query("my.pg");
        assertThat(asked).hasSize(2).doesNotHaveDuplicates();
        assertThat(asked).allMatch(uri -> uri.startsWith("/apps/location/my%5C.pg?fresh="));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html>busy</html>",
                "[]",
                "{\"status\":\"success\"}",
                "{\"status\":\"success\",\"data\":{}}",
                "{\"status\":\"error\",\"data\":{\"code\":1,\"name\":\"x\",\"message\":\"no\"}}",
                "{\"status\":\"success\",\"data\":[",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\",\"ip\":\"1.2.3.4\"}]} trailing",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\"}]}",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\",\"ip\":17}]}",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\",\"ip\":\"a b\"}]}",
                "{\"status\":\"success\",\"data\":[{\"name\":\"PG\",\"ip\":\"1.2.3.4\"}]}",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\",\"ip\":\"1.2.3.4\"},{\"name\":\"pg2\",\"ip\":\"1.2.3.5\"}]}",
                "{\"status\":\"success\",\"data\":[{\"name\":\"pg\",\"ip\":\"1.2.3.4\",\"expireAt\":\"soon\"}]}"
            })
    void whatIsNotAWholeAnswerIsUseless(String lie) {
        body = lie;
        assertThat(query("pg")).isInstanceOf(Unusable.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {204, 302, 404, 500, 503})
    void onlyStatus200Counts(int other) {
        status = other;
        body = other == 204 ? "" : rows(row("pg", "203.0.113.10"));
        assertThat(query("pg")).isEqualTo(new Unusable(source(), "HTTP status " + other));
    }

    private String source() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Test
    void anAnswerWithoutAnEndIsCutOff() throws Exception {
        try (ServerSocket endless = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual()
                    .start(() -> {
                        try (Socket client = endless.accept()) {
                            OutputStream out = client.getOutputStream();
                            out.write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                            while (true) {
                                out.write(new byte[8192]);
                            }
                        } catch (IOException over) {
                            // The asker has had enough.
                        }
                    });
            assertThat(of("pg", endless.getLocalPort()).discover(TIMEOUT).getFirst())
                    .isInstanceOfSatisfying(
                            Unusable.class,
                            useless -> assertThat(useless.reason()).contains("too large"));
        }
    }

    @Test
    void whoTricklesGetsNoMoreTimeThanOthers() throws Exception {
        try (ServerSocket slow = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual()
                    .start(() -> {
                        try (Socket client = slow.accept()) {
                            while (true) {
                                client.getOutputStream().write('H');
                                Thread.sleep(50);
                            }
                        } catch (IOException | InterruptedException over) {
                            // The asker has had enough.
                        }
                    });
            long began = System.nanoTime();
            assertThat(of("pg", slow.getLocalPort()).discover(SHORT).getFirst())
                    .isInstanceOf(Unusable.class);
            assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(TIMEOUT);
        }
    }

    @Test
    void oneSourceThatIsDownTakesNothingFromTheOthers() {
        body = rows(row("pg", "203.0.113.10"));
        List<DiscoveryResult> answers =
                new DiscoverySources(
                                "pg",
                                List.of(
                                        URI.create("http://user:secret@127.0.0.1:1"),
                                        URI.create(source() + "/")),
                                List.of("localhost", "no-such-name.invalid"),
                                List.of("10.0.0.1"))
                        .discover(TIMEOUT);
        assertThat(answers).hasSize(5);
        assertThat(answers.get(0)).isInstanceOf(Unusable.class);
        assertThat(answers.get(0).toString()).doesNotContain("secret");
        assertThat(answers.get(1)).isInstanceOf(Listed.class);
        assertThat(answers.get(2))
                .isInstanceOfSatisfying(
                        Listed.class,
                        dns -> assertThat(dns.locations()).contains(new Location("127.0.0.1", 0)));
        assertThat(answers.get(3)).isInstanceOf(Unusable.class);
        assertThat(answers.get(4))
                .isEqualTo(new Listed("the seed list", List.of(new Location("10.0.0.1", 0))));
    }
}
