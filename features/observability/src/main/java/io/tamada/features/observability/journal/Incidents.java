package io.tamada.features.observability.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.http.WebQuestions;
import io.tamada.rest.control.Body;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records the problems that a snapshot does not show, because finding them requires a check of
/// processes or a request to another member. [Symptoms] finds the others.
public final class Incidents {

    /// A sleep that ends this much later than planned shows that the process was frozen.
    private static final Duration LATE = Duration.ofSeconds(1);

    private static final int PULSES_A_TTL = 5;

    /// The poll interval until the ttl is known.
    private static final Duration FIRST_PULSE = Duration.ofSeconds(1);

    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration SLOW_READING = Duration.ofMillis(250);
    private static final int SLOW_IN_A_ROW = 3;

    private final Consumer<Event> journal;
    private final TimeSource clock;
    private final WebQuestions members;
    private final Set<Cause> standing = ConcurrentHashMap.newKeySet();
    private final Map<String, String> leaderUrls = new ConcurrentHashMap<>();
    private volatile @Nullable Snapshot last;
    private int slowReadings;
    private long term;
    private long polls;

    public Incidents(Consumer<Event> journal, TimeSource clock, WebQuestions members) {
        this.journal = journal;
        this.clock = clock;
        this.members = members;
    }

    public void note(Cause cause, String detail) {
        journal.accept(cause.event(detail, Instant.now()));
    }

    /// Records a problem once, when it appears. Empty details mean that the problem is absent.
    private void stands(Cause cause, List<String> details) {
        if (details.isEmpty()) {
            standing.remove(cause);
        } else if (standing.add(cause)) {
            note(cause, String.join(", ", details));
        }
    }

    public void observed(Snapshot turn) {
        last = turn;
        Member leader = turn.view() == null ? null : turn.view().leaderMember();
        if (leader != null) {
            leaderUrls.put(leader.name().value(), leader.apiUrl());
        }
    }

    /// Receives the latency of each of the HA loop's reads from etcd.
    public void readIn(Duration time) {
        slowReadings = time.compareTo(SLOW_READING) < 0 ? 0 : slowReadings + 1;
        if (slowReadings == SLOW_IN_A_ROW) {
            note(Cause.ETCD_SLOW, "a reading takes %d ms".formatted(time.toMillis()));
        }
    }

    /// The guard only sleeps on a timer. If even the guard was late, the whole node was frozen.
    public void guardStruck(Duration lateness) {
        if (lateness.compareTo(LATE) > 0) {
            note(
                    Cause.NODE_STOOD_STILL,
                    "even the guard was %d ms late".formatted(lateness.toMillis()));
        }
    }

    /// Queries a leader whose lease has expired, to find out why. This may take a second.
    public String whyGone(String leader) {
        String url = leaderUrls.get(leader);
        String found =
                switch (url == null ? null : members.get(List.of(url), PATIENCE).getFirst()) {
                    case null -> "it died, hung or was cut off";
                    case WebQuestions.Outcome.Said _ ->
                            "its agent answers, and has not reached etcd in time";
                    case WebQuestions.Outcome.Nothing(String reason) ->
                            reason.contains("refused")
                                    ? "its machine answers, and no agent runs there"
                                    : "it hangs, is off or is cut off (" + reason + ")";
                };
        String reason = "the lease of %s ran out; %s".formatted(leader, found);
        note(Cause.LEADER_GONE, reason);
        return reason;
    }

    /// The sources that [#poll] checks.
    public record Probes(
            Supplier<List<String>> stoppedProcesses,
            Supplier<List<String>> unreachableEtcdMembers,
            LongSupplier raftTerm) {}

    /// Sleeps for one poll interval, and then checks the sources.
    public void poll(Probes probes) throws InterruptedException {
        sleep();
        Snapshot turn = last;
        if (turn == null) {
            return;
        }
        whoseSilence(turn);
        if (++polls % PULSES_A_TTL == 0) {
            stands(Cause.PROCESS_STOPPED, probes.stoppedProcesses().get());
        }
        long currentTerm = probes.raftTerm().getAsLong();
        // Only the leader records the problems of etcd, so that each is recorded once.
        if (turn.lease() instanceof LeaderLease.Held) {
            stands(Cause.ETCD_MEMBER_DOWN, probes.unreachableEtcdMembers().get());
            if (term != 0 && currentTerm > term) {
                note(Cause.ETCD_ELECTION, "it is in term " + currentTerm);
            }
        }
        term = currentTerm;
    }

    private void sleep() throws InterruptedException {
        Snapshot turn = last;
        Duration pulse =
                turn == null || turn.view() == null
                        ? FIRST_PULSE
                        : turn.timing().ttl().dividedBy(PULSES_A_TTL);
        Monotonic due = clock.now().plus(pulse);
        Thread.sleep(pulse);
        Duration late = due.until(clock.now());
        if (late.compareTo(LATE) > 0) {
            note(Cause.AGENT_STOOD_STILL, "for %d ms at least".formatted(late.toMillis()));
        }
    }

    /// Asks the other members whether they reach etcd. After one ttl, they have noticed an outage.
    void whoseSilence(Snapshot turn) {
        if (turn.storeFailure() == null || turn.view() == null || turn.viewAt() == null) {
            standing.remove(Cause.ETCD_SILENT);
            return;
        }
        if (clock.now().isBefore(turn.viewAt().plus(turn.timing().ttl()))
                || !standing.add(Cause.ETCD_SILENT)) {
            return;
        }
        List<String> urls =
                turn.view().members().stream()
                        .filter(
                                member ->
                                        turn.self() == null
                                                || !member.name().equals(turn.self().name()))
                        .map(member -> member.apiUrl().replaceFirst("/patroni$", "/why"))
                        .toList();
        boolean shared = false;
        for (WebQuestions.Outcome outcome : members.get(urls, PATIENCE)) {
            JsonNode why =
                    outcome instanceof WebQuestions.Outcome.Said(int status, String body)
                                    && status == 200
                            ? Body.parse(body)
                            : null;
            if (why != null && !why.has("store_failure")) {
                note(Cause.CUT_OFF, why.path("member").asText() + " reaches it");
                return;
            }
            shared |= why != null;
        }
        if (shared) {
            note(Cause.ETCD_DOWN, "no member that could be asked reaches it");
        }
    }
}
