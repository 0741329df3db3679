package io.tamada.features.databases;

import com.fasterxml.jackson.databind.JsonNode;
import io.micronaut.http.HttpRequest;
import io.tamada.command.ApiClient;
import io.tamada.core.member.Member;
import io.tamada.features.api.FeatureContext;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes a request on to the leader, with the credentials of the client.
final class LeaderForwarder {

    private static final Duration TIMEOUT = AgentPrimarySite.STATEMENT_TIMEOUT.plusSeconds(30);

    /// A read need not wait as long for a leader whose machine has failed.
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final FeatureContext context;
    private final AgentPrimarySite site;

    LeaderForwarder(FeatureContext context, AgentPrimarySite site) {
        this.context = context;
        this.site = site;
    }

    <T> T forward(Caller caller, HttpRequest<?> request, @Nullable Object body, Class<T> type) {
        Member leader = site.view().leaderMember();
        if (site.config().standbyCluster()) {
            throw new ProblemException(
                    409,
                    "standby_cluster",
                    "A standby cluster has no primary. Manage the databases in the cluster that it follows.");
        }
        // Members that disagree about the leader must not pass a request back and forth.
        if (leader == null
                || leader.name().value().equals(site.name())
                || PeerRequest.USER_AGENT.equals(request.getHeaders().get("User-Agent"))) {
            throw new ProblemException(
                    503,
                    "no_primary",
                    "The cluster has no primary at the moment. Try again, or run tamada why.");
        }
        String query = request.getUri().getRawQuery();
        var forwarded =
                new PeerRequest(
                        request.getMethodName(),
                        request.getUri().getRawPath() + (query == null ? "" : "?" + query),
                        caller.authorization(),
                        body == null ? null : ApiJson.text(body),
                        caller.actor());
        Duration timeout = forwarded.method().equals("GET") ? READ_TIMEOUT : TIMEOUT;
        return switch (context.http().send(List.of(leader), forwarded, timeout).getFirst()) {
            case WebRequests.WebResult.NoResponse(String reason) ->
                    throw ProblemException.unavailable(
                            "The leader %s has not answered: %s".formatted(leader.name(), reason));
            case WebRequests.WebResult.Responded(int status, String text) ->
                    decode(leader, status, ApiJson.parse(text), type);
        };
    }

    private static <T> T decode(Member leader, int status, JsonNode body, Class<T> type) {
        if (status == 200 && body.isObject() && !body.has("patroni")) {
            return ApiJson.MAPPER.convertValue(body, type);
        }
        String code = body.path("code").asText();
        if (status >= 400 && body.has("detail") && !code.equals("not_found")) {
            throw new ProblemException(status, code, body.path("detail").asText());
        }
        throw new ProblemException(
                501,
                ApiClient.UNSUPPORTED,
                "The leader %s runs Patroni, or a release of Tamada that does not manage databases. Upgrade it."
                        .formatted(leader.name()));
    }
}
