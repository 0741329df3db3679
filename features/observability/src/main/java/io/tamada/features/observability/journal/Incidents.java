package io.tamada.features.observability.journal;

import com.fasterxml.jackson.databind.JsonNode;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.platform.http.WebQuestions;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.rest.control.Body;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes each [Cause] into the journal when it begins. What needs a look at processes or a
/// question to others has a thread of its own.
public final class Incidents {

    private static final Logger LOG = LoggerFactory.getLogger(Incidents.class);

    /// A sleep that ends later by this was no sleep.
    private static final Duration LATE = Duration.ofSeconds(1);

    private static final int PULSES_A_TTL = 5;

    /// It counts until the ttl is known.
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
    private Set<Cause> symptoms = Set.of();
    private int slowReadings;
    private long term;

    public Incidents(Consumer<Event> journal, TimeSource clock, WebQuestions members) {
        this.journal = journal;
        this.clock = clock;
        this.members = members;
    }

    public void note(Cause cause, String detail) {
        journal.accept(cause.event(detail));
    }

    /// @param details empty when it is over.
    private void stands(Cause cause, List<String> details) {
        if (details.isEmpty()) {
            standing.remove(cause);
        } else if (standing.add(cause)) {
            note(cause, String.join(", ", details));
        }
    }

    /// Called by the loop's thread, after each turn.
    public void observed(Snapshot turn) {
        Map<Cause, String> found = Symptoms.of(Objects.requireNonNullElse(last, turn), turn);
        found.forEach(
                (cause, detail) -> {
                    if (!symptoms.contains(cause)) {
                        note(cause, detail);
                    }
                });
        symptoms = found.keySet();
        last = turn;
        Member leader = turn.view() == null ? null : turn.view().leaderMember();
        if (leader != null) {
            leaderUrls.put(leader.name().value(), leader.apiUrl());
        }
    }

    /// Called by the loop's thread, when etcd has answered a reading.
    public void readIn(Duration time) {
        slowReadings = time.compareTo(SLOW_READING) < 0 ? 0 : slowReadings + 1;
        if (slowReadings == SLOW_IN_A_ROW) {
            note(Cause.ETCD_SLOW, "a reading takes %d ms".formatted(time.toMillis()));
        }
    }

    /// The guard is small and sleeps on a timer: when it is late, nothing on the node has run.
    public void guardStruck(Duration lateness) {
        if (lateness.compareTo(LATE) > 0) {
            note(
                    Cause.NODE_STOOD_STILL,
                    "even the guard was %d ms late".formatted(lateness.toMillis()));
        }
    }

    /// Asks a leader whose lease has run out. That may take a second.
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

    /// Looks until the thread that is returned is interrupted.
    public Thread watch(EtcdConnection etcd, InstanceProcesses processes) {
        return watch(new Probes(processes::stopped, etcd::unreachable, etcd::raftTerm));
    }

    /// The sources that the thread polls.
    record Probes(
            Supplier<List<String>> stoppedProcesses,
            Supplier<List<String>> unreachableEtcdMembers,
            LongSupplier raftTerm) {}

    Thread watch(Probes probes) {
        return Thread.ofPlatform().name("incidents").daemon().start(() -> look(probes));
    }

    private void look(Probes probes) {
        for (long pulse = 1; sleeps(); pulse++) {
            Snapshot turn = last;
            try {
                if (turn != null) {
                    look(turn, pulse, probes);
                }
            } catch (RuntimeException bug) {
                // A thread that dies ends the agent, and causes are not worth that.
                LOG.debug("a look for causes has failed", bug);
            }
        }
    }

    private void look(Snapshot turn, long pulse, Probes probes) {
        whoseSilence(turn);
        if (pulse % PULSES_A_TTL == 0) {
            stands(Cause.PROCESS_STOPPED, probes.stoppedProcesses().get());
        }
        long currentTerm = probes.raftTerm().getAsLong();
        // One member is enough to watch etcd.
        if (turn.lease() instanceof LeaderLease.Held) {
            stands(Cause.ETCD_MEMBER_DOWN, probes.unreachableEtcdMembers().get());
            if (term != 0 && currentTerm > term) {
                note(Cause.ETCD_ELECTION, "it is in term " + currentTerm);
            }
        }
        term = currentTerm;
    }

    private boolean sleeps() {
        Snapshot turn = last;
        Duration pulse =
                turn == null || turn.view() == null
                        ? FIRST_PULSE
                        : turn.timing().ttl().dividedBy(PULSES_A_TTL);
        Monotonic due = clock.now().plus(pulse);
        try {
            Thread.sleep(pulse);
        } catch (InterruptedException ending) {
            return false;
        }
        Duration late = due.until(clock.now());
        if (late.compareTo(LATE) > 0) {
            note(Cause.AGENT_STOOD_STILL, "for %d ms at least".formatted(late.toMillis()));
        }
        return true;
    }

    /// After a ttl the others have found out as well, if it is etcd that is gone.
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
