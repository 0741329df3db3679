package io.tamada.features.observability.monitoring;

import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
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

    private final WebRequests web;
    private final String path;
    private final BackgroundPoll<Map<String, WebRequests.WebResult>> poll;

    /// @param path the path that is requested from each member.
    LiveMembers(WebRequests web, String path, TimeSource clock, Executor executor) {
        this.web = web;
        this.path = path;
        this.poll = new BackgroundPoll<>(clock, executor, POLL_INTERVAL, MAX_AGE);
    }

    /// Returns the latest responses by member name, and starts the next poll in the background.
    Map<String, WebRequests.WebResult> latest(List<Member> members) {
        return Objects.requireNonNullElse(poll.latest(() -> query(members)), Map.of());
    }

    private Map<String, WebRequests.WebResult> query(List<Member> members) {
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
        return answers;
    }
}
