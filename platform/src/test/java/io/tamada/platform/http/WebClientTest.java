package io.tamada.platform.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.tamada.core.net.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WebClientTest {

    private static final Duration AMPLE = Duration.ofSeconds(30);
    private static final String EMPTY = "HTTP/1.1 204 No Content\r\n\r\n";

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String authority = "127.0.0.1:" + server.getLocalPort();
    private final WebRequest get = WebRequest.of("GET", "http://" + authority + "/x", null);

    WebClientTest() throws IOException {}

    @AfterEach
    void closeServer() throws IOException {
        server.close();
    }

    /// Answers one connection, and returns everything that the client has sent on it.
    private FutureTask<String> serve(String response) {
        FutureTask<String> request =
                new FutureTask<>(() -> {
                    try (Socket client = server.accept()) {
                        InputStream in = client.getInputStream();
                        char first = (char) in.read();
                        client.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
                        client.shutdownOutput();
                        return first + new String(in.readAllBytes(), StandardCharsets.UTF_8);
                    }
                });
        Thread.ofPlatform().daemon().start(request);
        return request;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.0 200 OK\r\n\r\nsüß",
                "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nsüß",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nsü\r\n2\r\nß\r\n0\r\n\r\n",
                "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nsüß"
            })
    void everyFramingOfABodyIsRead(String response) throws IOException {
        var _ = serve(response);

        assertThat(WebClient.DEFAULT.send(get, AMPLE).successfulBody()).isEqualTo("süß");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nshort",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n"
            })
    void aTruncatedBodyIsAFailure(String response) {
        var _ = serve(response);

        assertThatThrownBy(() -> WebClient.DEFAULT.send(get, AMPLE))
                .hasMessage("its answer is incomplete");
    }

    @Test
    void theKernelProbesAServerThatHasNotResponded() throws Exception {
        var response = new FutureTask<>(() -> WebClient.DEFAULT.send(get, AMPLE));
        Thread.ofPlatform().daemon().start(response);
        try (Socket client = server.accept()) {
            assertThat(client.getInputStream().read()).isEqualTo('G');
            // This acknowledges the request, so that no retransmission timer is running.
            client.getOutputStream().write(EMPTY.charAt(0));

            // The timer 02 is that of keepalives, and counts down in hundredths of a second.
            String ports = ":%04X \\w+:%04X ".formatted(client.getPort(), server.getLocalPort());
            assertThat(Files.readString(Path.of("/proc/net/tcp")) + ipv6Connections())
                    .containsPattern(ports + "01 \\S+ 02:00000[01]");

            client.getOutputStream().write(EMPTY.substring(1).getBytes(StandardCharsets.UTF_8));
            assertThat(response.get().status()).isEqualTo(204);
        }
    }

    private static String ipv6Connections() throws IOException {
        Path table = Path.of("/proc/net/tcp6");
        return Files.exists(table) ? Files.readString(table) : "";
    }

    @Test
    void aChunkedBodyIsLimitedToo() {
        var _ =
                serve(
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n3\r\ndef\r\n0\r\n\r\n");

        assertThatThrownBy(() -> WebClient.DEFAULT.withBodyLimitBytes(5).send(get, AMPLE))
                .hasMessage("its answer is too large");
    }

    @Test
    void anIgnoredBodyCanHaveAnySize() throws IOException {
        var _ = serve("HTTP/1.1 429 Wait\r\nRetry-After: 7\r\nContent-Length: 900000000\r\n\r\n");

        WebResponse response =
                WebClient.DEFAULT.withBodyLimitBytes(WebClient.IGNORE_BODY).send(get, AMPLE);

        assertThat(response.status()).isEqualTo(429);
        assertThat(response.headers()).containsEntry("retry-after", "7");
    }

    @Test
    void aHeaderValueCannotAddAHeader() throws Exception {
        FutureTask<String> received = serve(EMPTY);

        WebRequest request =
                WebRequest.of("PATCH", "http://user:secret@" + authority + "?a=b#part", "ü")
                        .withHeader("Operator", "eve\r\nAuthorization: x");
        assertThat(WebClient.DEFAULT.send(request, AMPLE).status()).isEqualTo(204);

        assertThat(received.get().lines())
                .containsExactly(
                        "PATCH /?a=b HTTP/1.1",
                        "Operator: eve??Authorization: x",
                        "Host: " + authority,
                        "Connection: close",
                        "Content-Length: 2",
                        "",
                        "ü");
    }

    @Test
    void aProxyReceivesTheWholeUrlAndItsCredentials() throws Exception {
        FutureTask<String> received = serve(EMPTY);

        var _ = proxied().send(WebRequest.of("GET", "http://receiver.invalid/x", null), AMPLE);

        assertThat(received.get())
                .startsWith("GET http://receiver.invalid/x HTTP/1.1")
                .contains("Proxy-Authorization: Basic abc");
    }

    @Test
    void aProxyThatRefusesATunnelLearnsOnlyTheHost() throws Exception {
        FutureTask<String> received = serve("HTTP/1.1 407 Login\r\nContent-Length: 0\r\n\r\n");

        assertThatThrownBy(() ->
                        proxied()
                                .send(
                                        WebRequest.of(
                                                "POST", "https://receiver.invalid/token", "{}"),
                                        AMPLE))
                .hasMessage("the proxy refused the tunnel with HTTP status 407");

        assertThat(received.get())
                .startsWith("CONNECT receiver.invalid:443 HTTP/1.1")
                .contains("Proxy-Authorization: Basic abc")
                .doesNotContain("token");
    }

    private WebClient proxied() {
        return WebClient.DEFAULT.withProxy(
                new WebProxy(new HostPort("127.0.0.1", server.getLocalPort()), "Basic abc"));
    }

    @Test
    void aRequestThatTimesOutMayHaveBeenReceived() {
        IOException failure =
                catchIOException(() -> WebClient.DEFAULT.send(get, Duration.ofSeconds(3)));

        assertThat(WebFailures.isTimeout(failure)).isTrue();
        assertThat(WebFailures.wasNotSent(failure)).isFalse();
    }

    @Test
    void aRequestWhoseHandshakeTimesOutWasNotSent() {
        WebClient client = WebClient.DEFAULT.withConnectTimeout(Duration.ofMillis(100));

        IOException failure =
                catchIOException(() ->
                        client.send(WebRequest.of("POST", "https://" + authority, ""), AMPLE));

        assertThat(WebFailures.isTimeout(failure)).isTrue();
        assertThat(WebFailures.wasNotSent(failure)).isTrue();
    }

    /// The body is larger than the buffers of the sockets, so that the client is still writing.
    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void aRequestWhoseConnectionIsClosedEarlyWasNotSent(String scheme) {
        closeAfterReading(0);
        WebRequest request =
                WebRequest.of("POST", scheme + "://" + authority, "x".repeat(32 << 20));

        IOException failure = catchIOException(() -> WebClient.DEFAULT.send(request, AMPLE));

        assertThat(failure).hasMessage("the connection was closed before the request was sent");
        assertThat(WebFailures.wasNotSent(failure)).isTrue();
    }

    @Test
    void aRequestWhoseConnectionIsClosedLaterMayHaveBeenReceived() {
        closeAfterReading(1);

        IOException failure = catchIOException(() -> WebClient.DEFAULT.send(get, AMPLE));

        assertThat(WebFailures.wasNotSent(failure)).isFalse();
    }

    private void closeAfterReading(int bytes) {
        Thread.ofPlatform()
                .daemon()
                .start(
                        new FutureTask<>(() -> {
                            try (Socket client = server.accept()) {
                                return client.getInputStream().readNBytes(bytes);
                            }
                        }));
    }

    @Test
    void aBodyThatWouldMakeALargeTreeIsAFailure() {
        var _ = serve("HTTP/1.0 200 OK\r\n\r\n[" + "[[]],".repeat(150_000) + "0]");

        assertThatThrownBy(() -> WebClient.DEFAULT.send(get, AMPLE))
                .hasMessageContaining("too many JSON");
    }

    @Test
    void aListOfThousandsOfBackupsIsRead() throws IOException {
        String backup =
                "{" + "\"some_field\":\"some value\",".repeat(15) + "\"references\":[\"label\"]},";
        String body = "[" + backup.repeat(5000) + "{}]";
        var _ = serve("HTTP/1.0 200 OK\r\n\r\n" + body);

        assertThat(WebClient.DEFAULT.send(get, AMPLE).body()).hasSameSizeAs(body);
    }

    @Test
    void theTargetsOfARoundShareOneLimit() {
        String url = "http://" + authority;
        for (int i = 0; i < 40; i++) {
            var _ = serve("HTTP/1.0 200 OK\r\n\r\n" + "x".repeat(200_000));
        }
        var targets = Collections.nCopies(40, new PeerRound.PeerTarget("member", url));
        var statuses =
                new PeerRound.ResponseParser<String>() {
                    @Override
                    public String answered(String name, WebResponse answer) {
                        return "read";
                    }

                    @Override
                    public String missing(String name, String reason) {
                        return reason;
                    }
                };

        assertThat(
                        new PeerRound(null)
                                .send(
                                        targets,
                                        new PeerRequest("GET", "/x", null, null, null),
                                        AMPLE,
                                        statuses))
                .containsOnly("its answer is too large");
    }
}
