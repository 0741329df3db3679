package io.tamada.cli.locationapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.platform.json.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class LocationApiTest {

    private final List<String> hosts = new ArrayList<>(List.of("10.0.0.1", "10.0.0.2"));
    private final HttpClient client = HttpClient.newHttpClient();
    private LocationApi api;

    @BeforeEach
    void start() throws IOException {
        api =
                new LocationApi(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        "mypg",
                        () -> List.copyOf(hosts),
                        () -> Instant.parse("2026-05-01T10:00:00Z"));
    }

    @AfterEach
    void stop() {
        api.close();
        client.close();
    }

    @Test
    void saysWhereTheNodesAreInThePlatformsShape() throws Exception {
        JsonNode answer = Json.MAPPER.readTree(get("mypg").body());

        assertThat(answer.path("status").asString("")).isEqualTo("success");
        assertThat(answer.path("data")).hasSize(2);
        assertThat(answer.at("/data/0/ip").asString("")).isEqualTo("10.0.0.1:16127");
        assertThat(answer.at("/data/0/expireAt").asString("")).isEqualTo("2026-05-01T12:05:00Z");
    }

    @Test
    void anUnknownApplicationHasNoRows() throws Exception {
        assertThat(get("other").body()).isEqualTo("{\"status\":\"success\",\"data\":[]}");
    }

    @Test
    void aStaleAnswerIsThatOfTheMomentAtWhichTheLieBegan() throws Exception {
        assertThat(put("stale")).isEqualTo(200);
        hosts.add("10.0.0.3");

        assertThat(get("mypg").body()).doesNotContain("10.0.0.3");
        assertThat(put("none")).isEqualTo(200);
        assertThat(get("mypg").body()).contains("10.0.0.3");
    }

    @Test
    void everyLieIsOne() throws Exception {
        String truth = get("mypg").body();
        for (ResponseFault lie : ResponseFault.values()) {
            if (lie != ResponseFault.NONE
                    && lie != ResponseFault.STALE
                    && lie != ResponseFault.SLOW) {
                api.setFault(lie);
                HttpResponse<String> told = get("mypg");
                assertThat(told.statusCode() + told.body()).as("%s", lie).isNotEqualTo(200 + truth);
            }
        }
        assertThat(put("nonsense")).isEqualTo(404);
    }

    private HttpResponse<String> get(String application) throws Exception {
        return client.send(
                HttpRequest.newBuilder(at("/apps/location/" + application)).build(),
                BodyHandlers.ofString());
    }

    private int put(String lie) throws Exception {
        return client.send(
                        HttpRequest.newBuilder(at("/lie/" + lie))
                                .PUT(BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.ofString())
                .statusCode();
    }

    private URI at(String path) {
        return URI.create("http://127.0.0.1:" + api.port() + path);
    }
}
