package io.tamada.platform.http;

import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Sends one request to each of several HTTP servers in parallel, and returns the responses without
/// interpreting them.
public final class WebQuestions {

    public sealed interface Outcome {

        record Said(int status, String body) implements Outcome {}

        /// @param reason a message for the operator.
        record Nothing(String reason) implements Outcome {}
    }

    private static final PeerRequest GET = new PeerRequest("GET", null, null, null);

    private static final PeerRound.Reading<Outcome> READING =
            new PeerRound.Reading<>() {
                @Override
                public Outcome answered(String name, WebResponse answer) {
                    return new Outcome.Said(answer.status(), answer.body());
                }

                @Override
                public Outcome missing(String name, String reason) {
                    return new Outcome.Nothing(reason);
                }
            };

    private final PeerRound round;

    /// Creates a client for servers that are not cluster members.
    public WebQuestions() {
        this.round = new PeerRound(null);
    }

    /// Creates a client for cluster members.
    public WebQuestions(PeerTls tls) {
        this.round = new PeerRound(tls);
    }

    /// Forwards an operator's command to a member, with the operator's own credentials.
    public Outcome post(
            String apiUrl,
            String path,
            @Nullable String authorization,
            String operator,
            Duration timeout) {
        return round.ask(
                        List.of(new PeerRound.Target("member", apiUrl)),
                        new PeerRequest("POST", path, authorization, "{}", operator),
                        timeout,
                        READING)
                .getFirst();
    }

    /// Sends one command to all the members, and returns one result for each, in the same order.
    public List<Outcome> post(
            List<Member> members,
            String path,
            @Nullable String authorization,
            String body,
            Duration timeout) {
        return send(members, new PeerRequest("POST", path, authorization, body), timeout);
    }

    /// Sends one request to all these members, and returns one outcome for each, in their order.
    public List<Outcome> send(List<Member> members, PeerRequest request, Duration timeout) {
        return round.ask(
                members.stream()
                        .map(member -> new PeerRound.Target(member.name().value(), member.apiUrl()))
                        .toList(),
                request,
                timeout,
                READING);
    }

    /// Returns one result for each URL, in the same order. The URLs include the path and the query.
    public List<Outcome> get(List<String> urls, Duration timeout) {
        List<PeerRound.Target> targets = new ArrayList<>(urls.size());
        urls.forEach(url -> targets.add(new PeerRound.Target("web", url)));
        return round.ask(targets, GET, timeout, READING);
    }
}
