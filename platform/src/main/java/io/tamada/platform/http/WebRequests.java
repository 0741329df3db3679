package io.tamada.platform.http;

import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends one request to each of several HTTP servers in parallel, and returns the responses without
/// interpreting them.
public final class WebRequests {

    public sealed interface WebResult {

        record Responded(int status, String body) implements WebResult {}

        /// @param reason a message for the operator.
        record NoResponse(String reason) implements WebResult {}
    }

    private static final PeerRound.ResponseParser<WebResult> READING =
            new PeerRound.ResponseParser<>() {
                @Override
                public WebResult answered(String name, WebResponse answer) {
                    return new WebResult.Responded(answer.status(), answer.body());
                }

                @Override
                public WebResult missing(String name, String reason) {
                    return new WebResult.NoResponse(reason);
                }
            };

    private final PeerRound round;
    private final Supplier<@Nullable String> readAuthorization;

    /// Creates a client for servers that are not cluster members.
    public WebRequests() {
        this.round = new PeerRound(null);
        this.readAuthorization = () -> null;
    }

    /// Creates a client for cluster members.
    public WebRequests(PeerTls tls) {
        this(tls, () -> null);
    }

    /// Creates a client for members that may require a login for reads.
    ///
    /// @param readAuthorization returns the header for reads that have none, or null to send none.
    public WebRequests(PeerTls tls, Supplier<@Nullable String> readAuthorization) {
        this(new PeerRound(tls), readAuthorization);
    }

    /// Creates a client for members that sends its requests through the given instance.
    public WebRequests(PeerRound round, Supplier<@Nullable String> readAuthorization) {
        this.round = round;
        this.readAuthorization = readAuthorization;
    }

    private PeerRequest authorized(PeerRequest request) {
        return request.authorization() != null || !request.method().equals("GET")
                ? request
                : new PeerRequest(
                        "GET",
                        request.path(),
                        readAuthorization.get(),
                        null,
                        request.operator(),
                        request.userAgent());
    }

    /// Forwards an operator's command to a member, with the operator's own credentials.
    public WebResult post(
            String apiUrl,
            String path,
            @Nullable String authorization,
            String operator,
            Duration timeout) {
        return round.send(
                        List.of(new PeerRound.PeerTarget("member", apiUrl)),
                        new PeerRequest("POST", path, authorization, "{}", operator),
                        timeout,
                        READING)
                .getFirst();
    }

    /// Sends one command to all the members, and returns one result for each, in the same order.
    public List<WebResult> post(
            List<Member> members,
            String path,
            @Nullable String authorization,
            String body,
            Duration timeout) {
        return send(members, new PeerRequest("POST", path, authorization, body), timeout);
    }

    /// Sends one request to all these members, and returns one outcome for each, in their order.
    public List<WebResult> send(List<Member> members, PeerRequest request, Duration timeout) {
        return round.send(
                members.stream()
                        .map(member ->
                                new PeerRound.PeerTarget(member.name().value(), member.apiUrl()))
                        .toList(),
                authorized(request),
                timeout,
                READING);
    }

    /// Returns one result for each URL, in the same order. The URLs include the path and the query.
    /// A member responds from its cache, without waiting for its server.
    public List<WebResult> get(List<String> urls, Duration timeout) {
        List<PeerRound.PeerTarget> targets = new ArrayList<>(urls.size());
        urls.forEach(url -> targets.add(new PeerRound.PeerTarget("web", url)));
        return round.send(targets, authorized(PeerRequest.MONITORING), timeout, READING);
    }
}
