package io.tamada.rest.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebRequests;
import io.tamada.platform.tls.PemFiles;
import io.tamada.rest.tls.TestPki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The server responds to each request with the port of its client.
@Tag("slow")
class KeptConnectionsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final PeerRequest READ = new PeerRequest("GET", "/port", null, null);

    @TempDir private Path directory;

    private final List<HttpsServer> servers = new ArrayList<>();
    private final WebRequests client =
            new WebRequests(PeerRound.keepingConnections(PeerTls.UNVERIFIED), () -> null);
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private int port;

    KeptConnectionsTest() throws NoSuchAlgorithmException {}

    @BeforeEach
    void startFirstServer() throws Exception {
        TestPki pki = TestPki.in(directory);
        pki.sign("server");
        tls.init(
                PemFiles.identity(pki.file("server.crt"), pki.file("server.key"), null),
                null,
                null);
        startServer();
    }

    private void startServer() throws IOException {
        HttpsServer server =
                HttpsServer.create(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext(
                "/",
                exchange -> {
                    byte[] body =
                            Integer.toString(exchange.getRemoteAddress().getPort())
                                    .getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        servers.add(server);
        port = server.getAddress().getPort();
    }

    @AfterEach
    void stopServers() {
        servers.forEach(server -> server.stop(0));
        servers.clear();
    }

    private WebRequests.WebResult send(PeerRequest request) {
        Member member = Member.at(new MemberName("a"), "https://127.0.0.1:" + port + "/patroni");
        return client.send(List.of(member), request, TIMEOUT).getFirst();
    }

    @Test
    void readsShareAConnectionButACommandHasItsOwn() {
        WebRequests.WebResult first = send(READ);

        assertThat(first).isInstanceOf(WebRequests.WebResult.Responded.class);
        assertThat(send(new PeerRequest("POST", "/port", null, "{}")))
                .isInstanceOf(WebRequests.WebResult.Responded.class)
                .isNotEqualTo(first);
        assertThat(send(READ)).isEqualTo(first);
    }

    @Test
    void aRestartOfTheServerFailsNoRead() throws IOException {
        assertThat(send(READ)).isInstanceOf(WebRequests.WebResult.Responded.class);
        stopServers();
        startServer();

        assertThat(send(READ)).isInstanceOf(WebRequests.WebResult.Responded.class);
    }

    @Test
    void aServerThatHasStoppedIsReportedAsRefusing() {
        assertThat(send(READ)).isInstanceOf(WebRequests.WebResult.Responded.class);
        stopServers();

        assertThat(send(READ))
                .isInstanceOfSatisfying(
                        WebRequests.WebResult.NoResponse.class,
                        none -> assertThat(none.reason()).contains("refused"));
    }
}
