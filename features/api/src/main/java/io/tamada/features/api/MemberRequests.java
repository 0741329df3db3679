package io.tamada.features.api;

import io.tamada.core.member.Member;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends requests to the REST API of members, with the credentials of this agent.
public record MemberRequests(FeatureContext context) {

    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    /// @throws ProblemException if the member is unreachable, or refuses the request.
    public void send(Member member, String method, String path, String body, String actor) {
        switch (context.http()
                .send(List.of(member), request(method, path, body, actor), CHANGE_TIMEOUT)
                .getFirst()) {
            case WebRequests.WebResult.NoResponse(String reason) ->
                    throw ProblemException.unavailable(
                            "%s does not respond: %s".formatted(member.name(), reason));
            case WebRequests.WebResult.Responded(int status, String text) -> {
                if (status >= 300) {
                    throw new ProblemException(
                            status == 503 ? 503 : 409,
                            status == 503 ? "unavailable" : "operation_not_possible",
                            "%s has refused %s %s: %s"
                                    .formatted(member.name(), method, path, text.strip()));
                }
            }
        }
    }

    public PeerRequest request(
            String method, String path, @Nullable String body, @Nullable String actor) {
        RestServerSettings.BasicAuth login =
                method.equals("GET") ? null : context.restSettings().login();
        return new PeerRequest(
                method, path, login == null ? null : "Basic " + login.encoded(), body, actor);
    }
}
