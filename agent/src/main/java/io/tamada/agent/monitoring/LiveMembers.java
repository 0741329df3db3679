package io.tamada.agent.monitoring;

import io.tamada.core.member.Member;
import io.tamada.rest.peer.WebQuestions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/// What the members say of themselves right now: etcd takes a whole ttl to miss a dead one. They
/// are asked only while somebody looks, and no more often for ten pages than for one.
final class LiveMembers {

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(400);
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration GOOD_FOR = Duration.ofSeconds(5);

    private record Round(long endedNanos, Map<String, WebQuestions.Outcome> answers) {}

    private final WebQuestions web;
    private final String path;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile Round last = new Round(System.nanoTime() - GOOD_FOR.toNanos(), Map.of());

    /// @param path what each is asked for.
    LiveMembers(WebQuestions web, String path) {
        this.web = web;
        this.path = path;
    }

    /// The last answers, by name. The next round begins in the background.
    Map<String, WebQuestions.Outcome> latest(List<Member> members) {
        Round round = last;
        long age = System.nanoTime() - round.endedNanos();
        if (age > BETWEEN_ROUNDS.toNanos() && asking.compareAndSet(false, true)) {
            Thread.ofPlatform().name("overview").daemon().start(() -> ask(members));
        }
        return age < GOOD_FOR.toNanos() ? round.answers() : Map.of();
    }

    private void ask(List<Member> members) {
        List<WebQuestions.Outcome> said =
                web.get(
                        members.stream()
                                .map(member -> member.apiUrl().replaceFirst("/patroni$", path))
                                .toList(),
                        PATIENCE);
        Map<String, WebQuestions.Outcome> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            answers.put(members.get(i).name().value(), said.get(i));
        }
        last = new Round(System.nanoTime(), answers);
        asking.set(false);
    }
}
