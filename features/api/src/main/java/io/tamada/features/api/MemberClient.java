package io.tamada.features.api;

import io.micronaut.http.HttpRequest;
import io.tamada.core.member.Member;
import io.tamada.platform.http.PeerRequest;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.UnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Sends requests to the REST API of members. An interrupt ends the wait for a response.
public final class MemberClient {
    /// The timeout of a request that a member answers from memory.
    public static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    /// Sends a request to all members at once, and returns the results in the same order.
    public interface MemberTransport {
        List<WebRequests.WebResult> send(
                List<Member> members, PeerRequest request, Duration timeout);
    }

    private final MemberTransport transport;
    private final @Nullable String authorization;

    /// @param authorization the header with which this agent requests a change.
    public MemberClient(MemberTransport transport, @Nullable String authorization) {
        this.transport = transport;
        this.authorization = authorization;
    }

    /// Reads a document from all these members, and returns their responses in the same order.
    public List<MemberResponse> get(List<Member> members, String path, Duration timeout) {
        return exchange(members, new PeerRequest("GET", path, null, null), timeout);
    }

    /// Reads a document from one member.
    public <T> T get(Member member, String path, Class<T> type) throws UnavailableException {
        MemberResponse response = get(List.of(member), path, QUERY_TIMEOUT).getFirst();
        T document = response.as(type);
        if (document == null) {
            String detail = response.problem().problem().detail();
            throw new UnavailableException(
                    detail.startsWith(member.name() + " ")
                            ? detail
                            : member.name() + ": " + detail);
        }
        return document;
    }

    /// Returns the documents of the members that have served one, by name.
    public <T> SortedMap<String, T> collect(List<Member> members, String path, Class<T> type) {
        SortedMap<String, T> documents = new TreeMap<>();
        for (MemberResponse response : get(members, path, QUERY_TIMEOUT)) {
            T document = response.as(type);
            if (document != null) {
                documents.put(response.member().name().value(), document);
            }
        }
        return documents;
    }

    /// Sends a request with the credentials of this agent to all these members, and returns their
    /// responses in the same order.
    ///
    /// @param actor the name under which the members record the request; null for the agent.
    public List<MemberResponse> send(
            List<Member> members,
            String method,
            String path,
            @Nullable String body,
            @Nullable String actor,
            Duration timeout) {
        return exchange(
                members, new PeerRequest(method, path, authorization, body, actor), timeout);
    }

    /// Requests a change with the credentials of this agent.
    ///
    /// @throws ProblemException if the member is unreachable, or refuses the request.
    public void change(Member member, String method, String path, String body, String actor) {
        MemberResponse response =
                send(List.of(member), method, path, body, actor, CHANGE_TIMEOUT).getFirst();
        if (response.status() == 0) {
            throw response.problem();
        } else if (response.status() >= 300) {
            String detail =
                    "%s has refused %s %s: %s"
                            .formatted(member.name(), method, path, response.body().strip());
            throw response.status() == 503
                    ? ProblemException.unavailable(detail)
                    : new ProblemException(409, "operation_not_possible", detail);
        }
    }

    /// Whether another member has passed the request on. Members that disagree about the leader
    /// must not pass it back and forth.
    public static boolean isRelayed(HttpRequest<?> request) {
        return PeerRequest.USER_AGENT.equals(request.getHeaders().get("User-Agent"));
    }

    /// Passes a client's request on to a member, with the credentials of that client.
    ///
    /// @throws ProblemException if the member is unreachable, or refuses the request.
    public <T> T relay(
            Member member,
            Caller caller,
            HttpRequest<?> request,
            @Nullable Object body,
            Class<T> type,
            Duration timeout) {
        if (!member.isTamada()) {
            // The client's token is not sent to another program.
            throw MemberResponse.unsupported(member);
        }
        String query = request.getUri().getRawQuery();
        var relayed =
                new PeerRequest(
                        request.getMethodName(),
                        request.getUri().getRawPath() + (query == null ? "" : "?" + query),
                        caller.authorization(),
                        body == null ? null : ApiJson.text(body),
                        caller.actor());
        MemberResponse response = exchange(List.of(member), relayed, timeout).getFirst();
        T document = response.as(type);
        if (document == null) {
            throw response.problem();
        }
        return document;
    }

    private List<MemberResponse> exchange(
            List<Member> members, PeerRequest request, Duration timeout) {
        List<MemberResponse> responses = new ArrayList<>();
        for (WebRequests.WebResult result : transport.send(members, request, timeout)) {
            Member member = members.get(responses.size());
            responses.add(
                    switch (result) {
                        case WebRequests.WebResult.Responded(int status, String text) ->
                                new MemberResponse(member, status, text);
                        case WebRequests.WebResult.NoResponse(String reason) ->
                                new MemberResponse(member, 0, reason);
                    });
        }
        return responses;
    }
}
