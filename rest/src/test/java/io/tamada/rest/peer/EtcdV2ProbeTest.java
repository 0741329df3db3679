package io.tamada.rest.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.platform.http.PeerTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtcdV2ProbeTest {

    private static final Duration AMPLE = Duration.ofSeconds(10);
    private static final String KEY = "/service/shop";

    private final EtcdV2Probe probe = new EtcdV2Probe(PeerTls.UNVERIFIED, null, null);

    @ParameterizedTest
    @CsvSource({"200, PRESENT", "404, ABSENT", "401, PRESENT", "503, UNREACHABLE"})
    void whatEtcdAnswersSaysWhetherAClusterIsThere(int status, EtcdV2Probe.V2Keys expected)
            throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
        server.createContext(
                "/v2/keys" + KEY,
                exchange -> {
                    exchange.sendResponseHeaders(status, -1);
                    exchange.close();
                });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            assertThat(probe.under(List.of("http://127.0.0.1:1", url), KEY, AMPLE))
                    .isEqualTo(expected);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void nobodyThereIsNoAnswer() {
        assertThat(probe.under(List.of("http://127.0.0.1:1"), KEY, AMPLE))
                .isEqualTo(EtcdV2Probe.V2Keys.UNREACHABLE);
    }
}
