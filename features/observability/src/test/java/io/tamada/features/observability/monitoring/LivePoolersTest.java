package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.tamada.core.member.Member;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// [LivePoolers] and [LiveMembers] against a member's API.
class LivePoolersTest {

    /// An answer of another release: some fields are missing, and one is unknown.
    private static final byte[] SERVING =
            """
            {"state": "serving", "target": "a", "later": 1,
             "databases": {"app": {"pools_client_active": 2, "pools_client_waiting": 1}}}\
            """
                    .getBytes(StandardCharsets.UTF_8);

    @Test
    void eachPoolerOfATamadaMemberHasARow() throws IOException {
        HttpServer api =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        api.createContext(
                "/pooler",
                exchange -> {
                    try (exchange) {
                        byte[] body =
                                exchange.getRequestURI().getPath().equals("/pooler")
                                        ? SERVING
                                        : new byte[] {'?'};
                        exchange.sendResponseHeaders(200, body.length);
                        exchange.getResponseBody().write(body);
                    }
                });
        api.start();
        Member tamada =
                ClusterScene.standby("b")
                        .withApiUrl("http://127.0.0.1:" + api.getAddress().getPort() + "/patroni");
        Member patroni = ClusterScene.standby("c").withApiUrl(tamada.apiUrl()).withIdentity(null);
        JsonNode rows;

        try {
            rows =
                    ApiJson.MAPPER.valueToTree(
                            new LivePoolers(new WebRequests(), new ClusterScene(), Runnable::run)
                                    .list(List.of(tamada, patroni)));
        } finally {
            api.stop(0);
        }

        assertThat(rows.findValuesAsString("member")).containsExactly("b", "b");
        assertThat(rows.findValuesAsString("state")).containsExactly("serving", "unknown");
        assertThat(rows.findValuesAsString("clients")).containsExactly("3");
    }
}
