package io.tamada.features.pooler;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.Member;
import io.tamada.features.api.FakeMemberApi;
import io.tamada.rest.control.JsonBody;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class PoolerPeersTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir private Path directory;

    @Test
    void onlyMembersThatCarriedOutTheRequestAreInTheResult() throws IOException {
        try (var unreachable = new FakeMemberApi(0, "");
                var refusing = new FakeMemberApi(401, "{\"drained\": true}");
                var working = new FakeMemberApi(200, "{\"drained\": true}");
                var garbled = new FakeMemberApi(200, "<html>")) {
            Map<Member, JsonNode> answers =
                    new FakeNode(directory, 6432)
                            .peers()
                            .send(
                                    List.of(
                                            unreachable.member("a"),
                                            refusing.member("b"),
                                            working.member("c"),
                                            garbled.member("d")),
                                    JsonBody.empty(),
                                    TIMEOUT);

            assertThat(answers)
                    .isEqualTo(
                            Map.of(
                                    working.member("c"),
                                    JsonBody.empty().put("drained", true),
                                    garbled.member("d"),
                                    JsonBody.empty()));
        }
    }

    @Test
    void eachRequestHasTheCredentialsOfTheCurrentSettings() throws IOException {
        FakeNode node = new FakeNode(directory, 6432);
        PoolerPeers peers = node.peers();
        ObjectNode pause = JsonBody.empty().put("step", "pause");
        try (var api = new FakeMemberApi(200, "{}")) {
            var _ = peers.send(List.of(api.member("a")), pause, TIMEOUT);
            node.reload("restapi: {", "restapi: {authentication: {username: u, password: p}, ");
            var _ = peers.send(List.of(api.member("a")), pause, TIMEOUT);

            assertThat(api.requests)
                    .containsExactly(
                            new FakeMemberApi.Request("POST /pooler", null, pause.toString()),
                            new FakeMemberApi.Request(
                                    "POST /pooler", "Basic dTpw", pause.toString()));
        }
    }
}
