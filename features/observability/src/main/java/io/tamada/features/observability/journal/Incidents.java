package io.tamada.features.observability.journal;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.member.Member;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.http.WebRequests;
import io.tamada.rest.control.JsonBody;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Records the problems that a snapshot does not show, because finding them requires a check of
/// processes or a request to another member. [Symptoms] finds the others.
public final class Incidents {

    /// A sleep that ends this much later than planned shows that the process was frozen.
    private static final Duration LATE = Duration.ofSeconds(1);

    private static final int PULSES_A_TTL = 5;

    /// The poll interval until the ttl is known.
    private static final Duration FIRST_PULSE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SLOW_READING = Duration.ofMillis(250);
    private static final int SLOW_IN_A_ROW = 3;

    private final Consumer<JournalEntry> journal;
    private final TimeSource clock;
    private final WebRequests members;
    private final Map<IncidentCause, List<String>> affected = new ConcurrentHashMap<>();
    private final Map<String, String> leaderUrls = new ConcurrentHashMap<>();
    private volatile @Nullable Snapshot last;
    private volatile boolean isOutageExplained;
    private int slowReadings;
    private long term;
    private long polls;

    /// When the local checks of the previous poll began. They do not wait for anything, so their
    /// time counts towards a pause of this process, which may begin during them.
    private @Nullable Monotonic checksBeganAt;

    public Incidents(Consumer<JournalEntry> journal, TimeSource clock, WebRequests members) {
        this.journal = journal;
        this.clock = clock;
        this.members = members;
    }

    public void note(IncidentCause cause, String detail) {
        journal.accept(cause.event(detail, Instant.now()));
    }

    /// Records a problem when it appears, and again when it affects another process or member. One
    /// problem can end and the next one begin between two polls. Empty details mean that the
    /// problem is absent.
    ///
    /// @param confirm is called only if a detail is new, and returns those that are a problem.
    private void stands(
            IncidentCause cause, List<String> details, UnaryOperator<List<String>> confirm) {
        List<String> before = Objects.requireNonNullElse(affected.put(cause, details), List.of());
        List<String> confirmed = before.containsAll(details) ? List.of() : confirm.apply(details);
        if (!before.containsAll(confirmed)) {
            note(cause, String.join(", ", confirmed));
        }
    }

    public void observed(Snapshot snapshot) {
        last = snapshot;
        Member leader = snapshot.view() == null ? null : snapshot.view().leaderMember();
        if (leader != null) {
            leaderUrls.put(leader.name().value(), leader.apiUrl());
        }
    }

    /// Receives the latency of each of the HA loop's reads from etcd.
    public void readIn(Duration time) {
        slowReadings = time.compareTo(SLOW_READING) < 0 ? 0 : slowReadings + 1;
        if (slowReadings == SLOW_IN_A_ROW) {
            note(IncidentCause.ETCD_SLOW, "a read took %d ms".formatted(time.toMillis()));
        }
    }

    /// The guard only sleeps on a timer. If even the guard was late, the whole node was frozen.
    public void guardFired(Duration lateness) {
        if (lateness.compareTo(LATE) > 0) {
            note(
                    IncidentCause.NODE_STOOD_STILL,
                    "the guard's timer fired %d ms late".formatted(lateness.toMillis()));
        }
    }

    /// Queries a leader that has been replaced, to find out why. This may take a second.
    ///
    /// @param symptom how its failure was detected.
    public String whyGone(String leader, String symptom) {
        String url = leaderUrls.get(leader);
        String found =
                switch (url == null ? null : members.get(List.of(url), TIMEOUT).getFirst()) {
                    case null -> "it crashed, hung or lost its network connection";
                    case WebRequests.WebResult.Responded _ ->
                            "its agent is responding, but did not reach etcd in time";
                    case WebRequests.WebResult.NoResponse(String reason) ->
                            reason.contains("refused")
                                    ? "its node is reachable, but the agent is not running"
                                    : "its node is frozen, powered off or unreachable ("
                                            + reason
                                            + ")";
                };
        String reason = symptom + "; " + found;
        note(IncidentCause.LEADER_GONE, reason);
        return reason;
    }

    /// The sources that [#poll] checks.
    ///
    /// @param withoutRemoved omits the endpoints of members that etcd has removed; it may block.
    public record Probes(
            Supplier<List<String>> stoppedProcesses,
            Supplier<List<String>> unreachableEtcdMembers,
            UnaryOperator<List<String>> withoutRemoved,
            LongSupplier raftTerm) {}

    /// Sleeps for one poll interval, and then checks the sources.
    public void poll(Probes probes) throws InterruptedException {
        sleep();
        Snapshot snapshot = last;
        if (snapshot == null) {
            return;
        }
        whoIsUnreachable(snapshot);
        // Only the leader records the problems of etcd, so that each is recorded once.
        boolean leads = snapshot.lease() instanceof LeaderLease.Held;
        if (leads) {
            stands(
                    IncidentCause.ETCD_MEMBER_DOWN,
                    probes.unreachableEtcdMembers().get(),
                    probes.withoutRemoved());
        }
        Monotonic began = clock.now();
        if (++polls % PULSES_A_TTL == 0) {
            stands(
                    IncidentCause.PROCESS_STOPPED,
                    probes.stoppedProcesses().get(),
                    UnaryOperator.identity());
        }
        long currentTerm = probes.raftTerm().getAsLong();
        // A recovery of etcd raises the term too, and has an event of its own.
        boolean isRecovered =
                EtcdGenerations.ofRaftTerm(currentTerm) != EtcdGenerations.ofRaftTerm(term);
        if (leads && term != 0 && currentTerm > term && !isRecovered) {
            note(IncidentCause.ETCD_ELECTION, "the Raft term is " + currentTerm);
        }
        term = currentTerm;
        checksBeganAt = began;
    }

    private void sleep() throws InterruptedException {
        Snapshot snapshot = last;
        Duration pulse =
                snapshot == null || snapshot.view() == null
                        ? FIRST_PULSE
                        : snapshot.timing().ttl().dividedBy(PULSES_A_TTL);
        Monotonic due = Objects.requireNonNullElseGet(checksBeganAt, clock::now).plus(pulse);
        checksBeganAt = null;
        Thread.sleep(pulse);
        Duration late = due.until(clock.now());
        if (late.compareTo(LATE) > 0) {
            note(
                    IncidentCause.AGENT_STOOD_STILL,
                    "the pause lasted at least %d ms".formatted(late.toMillis()));
        }
    }

    /// Asks the other members whether they reach etcd. After one ttl, they have noticed an outage.
    /// Each poll asks again until a member responds.
    void whoIsUnreachable(Snapshot snapshot) {
        if (snapshot.storeFailure() == null
                || snapshot.view() == null
                || snapshot.viewAt() == null) {
            isOutageExplained = false;
            return;
        }
        if (clock.now().isBefore(snapshot.viewAt().plus(snapshot.timing().ttl()))
                || isOutageExplained) {
            return;
        }
        List<String> urls =
                snapshot.view().members().stream()
                        .filter(member ->
                                snapshot.self() == null
                                        || !member.name().equals(snapshot.self().name()))
                        .map(member -> member.apiUrl().replaceFirst("/patroni$", "/why"))
                        .toList();
        boolean shared = false;
        for (WebRequests.WebResult result : members.get(urls, TIMEOUT)) {
            JsonNode why =
                    result instanceof WebRequests.WebResult.Responded(int status, String body)
                                    && status == 200
                            ? JsonBody.parse(body)
                            : null;
            if (why != null && !why.has("store_failure")) {
                isOutageExplained = true;
                note(IncidentCause.CUT_OFF, why.path("member").asString("") + " can reach etcd");
                return;
            }
            shared |= why != null;
        }
        if (shared) {
            isOutageExplained = true;
            note(IncidentCause.ETCD_DOWN, "none of the responding members can reach etcd");
        }
    }
}
