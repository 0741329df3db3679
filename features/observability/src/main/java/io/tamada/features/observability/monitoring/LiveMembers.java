package io.tamada.features.observability.monitoring;

import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.http.WebRequests;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;

/// Polls the REST API of every member, because etcd takes a whole ttl to notice a dead one.
final class LiveMembers {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    /// @param requestedAt when the requests were sent.
    record MemberResponses(Monotonic requestedAt, Map<String, WebRequests.WebResult> byName) {}

    private final WebRequests web;
    private final TimeSource clock;
    private final String path;
    private final BackgroundPoll<MemberResponses> poll;

    /// @param path the path that is requested from each member.
    LiveMembers(WebRequests web, String path, TimeSource clock, Executor executor) {
        this.web = web;
        this.clock = clock;
        this.path = path;
        this.poll = new BackgroundPoll<>(clock, executor, POLL_INTERVAL, MAX_AGE);
    }

    /// Returns the latest responses, and starts the next poll in the background.
    MemberResponses latest(List<Member> members) {
        return Objects.requireNonNullElseGet(
                poll.latest(() -> query(members)),
                () -> new MemberResponses(clock.now(), Map.of()));
    }

    private MemberResponses query(List<Member> members) {
        Monotonic requestedAt = clock.now();
        List<WebRequests.WebResult> results =
                web.get(
                        members.stream()
                                .map(member -> member.apiUrl().replaceFirst("/patroni$", path))
                                .toList(),
                        TIMEOUT);
        Map<String, WebRequests.WebResult> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            answers.put(members.get(i).name().value(), results.get(i));
        }
        return new MemberResponses(requestedAt, answers);
    }
}
