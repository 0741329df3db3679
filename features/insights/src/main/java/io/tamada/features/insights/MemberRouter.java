package io.tamada.features.insights;

import com.fasterxml.jackson.databind.JsonNode;
import io.micronaut.http.HttpRequest;
import io.tamada.command.ApiClient;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.features.api.FeatureContext;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Answers a read on this member, or relays it to the member that the client has named.
final class MemberRouter {

    private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(10);

    /// Requests that wait for a failed member must not occupy all workers of the REST API, and
    /// requests for queries must not occupy many connections of the server.
    private static final int MAX_CONCURRENT = 6;

    private final FeatureContext context;
    private final Semaphore free = new Semaphore(MAX_CONCURRENT);

    MemberRouter(FeatureContext context) {
        this.context = context;
    }

    /// @param name null for the leader, or for this member if there is no leader.
    <T> T route(
            Caller caller,
            HttpRequest<?> request,
            @Nullable String name,
            Class<T> type,
            Supplier<T> local) {
        Member other = otherMember(name, request);
        if (!free.tryAcquire()) {
            throw ProblemException.unavailable(
                    "This member is already serving %d requests of this kind. Try again."
                            .formatted(MAX_CONCURRENT));
        }
        try {
            return other == null ? local.get() : relay(other, caller, request, type);
        } finally {
            free.release();
        }
    }

    /// Returns null if this member answers.
    private @Nullable Member otherMember(@Nullable String name, HttpRequest<?> request) {
        MemberName self = context.settings().name();
        // Members that disagree about the leader must not pass a request back and forth.
        if (self.value().equals(name)
                || PeerRequest.USER_AGENT.equals(request.getHeaders().get("User-Agent"))) {
            return null;
        }
        Snapshot snapshot = context.snapshot();
        ClusterView view =
                snapshot == null || snapshot.view() == null ? ClusterView.EMPTY : snapshot.view();
        if (name == null || name.isEmpty()) {
            Member leader = view.leaderMember();
            return leader == null || leader.name().equals(self) ? null : leader;
        }
        Member member = view.member(name);
        if (member == null) {
            throw new ProblemException(
                    404,
                    "member_not_found",
                    "member: found '%.60s', expected one of %s"
                            .formatted(name, view.members().stream().map(Member::name).toList()));
        }
        return member;
    }

    private <T> T relay(Member member, Caller caller, HttpRequest<?> request, Class<T> type) {
        if (!member.isTamada()) {
            throw unsupported(member);
        }
        String query = request.getUri().getRawQuery();
        var relayed =
                new PeerRequest(
                        "GET",
                        request.getUri().getRawPath() + (query == null ? "" : "?" + query),
                        caller.authorization(),
                        null,
                        caller.actor());
        return switch (context.http().send(List.of(member), relayed, RELAY_TIMEOUT).getFirst()) {
            case WebRequests.WebResult.NoResponse(String reason) ->
                    throw ProblemException.unavailable(
                            "The member %s is not responding: %s".formatted(member.name(), reason));
            case WebRequests.WebResult.Responded(int status, String text) ->
                    decode(member, status, ApiJson.parse(text), type);
        };
    }

    private static <T> T decode(Member member, int status, JsonNode body, Class<T> type) {
        if (status == 200 && body.has("member")) {
            return ApiJson.MAPPER.convertValue(body, type);
        }
        String code = body.path("code").asText();
        if (status >= 400 && body.has("detail") && !code.equals("not_found")) {
            throw new ProblemException(status, code, body.path("detail").asText());
        }
        throw unsupported(member);
    }

    private static ProblemException unsupported(Member member) {
        return new ProblemException(
                501,
                ApiClient.UNSUPPORTED,
                "The member %s runs Patroni, or a release of Tamada that does not serve this request. Upgrade it."
                        .formatted(member.name()));
    }
}
