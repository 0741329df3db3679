package io.tamada.rest.peer;

import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.PeerRound;
import io.tamada.platform.http.PeerTls;
import io.tamada.platform.http.WebResponse;
import io.tamada.platform.json.BoundedJson;
import io.tamada.platform.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Who answers at an address.
public final class AddressProbe {

    /// @param name as it says in `patroni.name`; Patroni itself says so since 3.2.
    public record Agent(String scope, String name) {}

    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private final PeerRound round;

    public AddressProbe(PeerTls tls) {
        this.round = new PeerRound(tls);
    }

    /// The agent whose API is at a URL; null when none answers, or one that does not say its name.
    public @Nullable Agent agentAt(String apiUrl, Duration timeout) {
        return round.send(
                        List.of(new PeerRound.PeerTarget("address", apiUrl)),
                        PeerRequest.STATUS,
                        timeout,
                        READING)
                .getFirst()
                .agent();
    }

    /// A list has no room for null.
    private record ProbedAgent(@Nullable Agent agent) {}

    private static final PeerRound.ResponseParser<ProbedAgent> READING =
            new PeerRound.ResponseParser<>() {
                @Override
                public ProbedAgent answered(String name, WebResponse answer) throws IOException {
                    JsonNode patroni =
                            Json.checked(() -> JSON.readTree(answer.body())).path("patroni");
                    return patroni.has("scope") && patroni.has("name")
                            ? new ProbedAgent(
                                    new Agent(
                                            patroni.path("scope").asString(""),
                                            patroni.path("name").asString("")))
                            : new ProbedAgent(null);
                }

                @Override
                public ProbedAgent missing(String name, String reason) {
                    return new ProbedAgent(null);
                }
            };
}
