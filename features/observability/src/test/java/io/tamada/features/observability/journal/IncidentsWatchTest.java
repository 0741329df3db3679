package io.tamada.features.observability.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.http.WebRequests;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests the polling. The `ttl` is so short that the poll interval is 2 ms.
class IncidentsWatchTest {

    private static final LeaseTiming TIMING =
            new LeaseTiming(Duration.ofMillis(10), Duration.ofMillis(1), Duration.ofMillis(1));

    private final ClusterScene scene = new ClusterScene();
    private final List<String> noted = new ArrayList<>();
    private final AtomicLong clockNanos = new AtomicLong();
    private Duration clockStep = Duration.ZERO;
    private List<String> stopped = List.of();
    private List<String> unreachable = List.of();
    private List<String> removed = List.of();
    private long term;
    private final Incidents incidents =
            new Incidents(
                    event ->
                            noted.add(
                                    event.fields().get("cause")
                                            + ": "
                                            + event.fields().get("what")),
                    () -> new Monotonic(clockNanos.addAndGet(clockStep.toNanos())),
                    new WebRequests());
    private final Incidents.Probes probes =
            new Incidents.Probes(
                    () -> stopped,
                    () -> unreachable,
                    endpoints -> endpoints.stream().filter(it -> !removed.contains(it)).toList(),
                    () -> term);

    IncidentsWatchTest() {
        cycle();
    }

    private void cycle() {
        Snapshot s = scene.snapshot();
        incidents.observed(
                new Snapshot(
                        s.at(),
                        s.view(),
                        s.viewAt(),
                        s.storeFailure(),
                        s.config(),
                        TIMING,
                        s.lease(),
                        s.postgres(),
                        s.fencing(),
                        s.decision(),
                        s.self(),
                        s.whyNot(),
                        s.failsafeActive(),
                        s.ticks(),
                        s.leaderChanges(),
                        s.rejoinState()));
    }

    /// Polls every probe twice, and returns the new journal entries.
    private List<String> poll() throws InterruptedException {
        noted.clear();
        for (int i = 0; i < 10; i++) {
            incidents.poll(probes);
        }
        return noted;
    }

    private void lead() {
        scene.lease = new LeaderLease.Held(scene.now().plus(Duration.ofSeconds(30)));
        cycle();
    }

    @Test
    void stoppedProcessesAreNotedOnceEachTimeTheyStop() throws InterruptedException {
        assertThat(poll()).isEmpty();
        stopped = List.of("41", "42");
        assertThat(poll())
                .singleElement()
                .asString()
                .startsWith("process_stopped")
                .endsWith("41, 42");
        stopped = List.of();
        assertThat(poll()).isEmpty();
        stopped = List.of("43");
        assertThat(poll()).singleElement().asString().endsWith(": 43");
        stopped = List.of("44");
        assertThat(poll()).singleElement().asString().endsWith(": 44");
        assertThat(poll()).isEmpty();
    }

    @Test
    void onlyTheLeaderNotesAnUnreachableEtcdMember() throws InterruptedException {
        unreachable = List.of("etcd-2:2379");
        assertThat(poll()).isEmpty();
        lead();
        assertThat(poll())
                .singleElement()
                .asString()
                .startsWith("etcd_member_down")
                .endsWith("etcd-2:2379");
    }

    @Test
    void aMemberThatWasRemovedFromEtcdIsNoIncident() throws InterruptedException {
        lead();
        removed = List.of("etcd-2:2379");
        unreachable = removed;
        assertThat(poll()).isEmpty();
        unreachable = List.of("etcd-2:2379", "etcd-3:2379");
        assertThat(poll()).singleElement().asString().endsWith("unreachable: etcd-3:2379");
    }

    @Test
    void aRecoveryOfEtcdIsNoElection() throws InterruptedException {
        lead();
        term = 4;
        assertThat(poll()).isEmpty();
        term = EtcdGenerations.NONE.recovering(1_800_000_000_000L, 7).pendingRaftTerm() + 1;
        assertThat(poll()).isEmpty();
        term++;
        assertThat(poll()).singleElement().asString().startsWith("etcd_election");
    }

    @Test
    void aPauseThatBeginsDuringTheChecksIsNoticed() throws InterruptedException {
        long pause = Duration.ofSeconds(5).toNanos();
        incidents.poll(
                new Incidents.Probes(
                        List::of, List::of, it -> it, () -> clockNanos.addAndGet(pause)));
        assertThat(poll()).singleElement().asString().endsWith("the pause lasted at least 4998 ms");
    }

    @Test
    void theFirstRaftTermIsNoElection() throws InterruptedException {
        lead();
        assertThat(poll()).isEmpty();
        term = 4;
        assertThat(poll()).isEmpty();
        term = 5;
        assertThat(poll())
                .singleElement()
                .asString()
                .startsWith("etcd_election")
                .endsWith("term is 5");
    }

    @Test
    void aNewLeaderDoesNotNoteAnEarlierEtcdElection() throws InterruptedException {
        term = 4;
        assertThat(poll()).isEmpty();
        term = 5;
        assertThat(poll()).isEmpty();
        lead();
        assertThat(poll()).isEmpty();
    }

    @Test
    void aSleepThatEndsMoreThanASecondLateShowsThatTheAgentWasFrozen() throws InterruptedException {
        clockStep = Duration.ofSeconds(1);
        assertThat(poll()).isEmpty();
        clockStep = Duration.ofMillis(3002);
        assertThat(poll())
                .isNotEmpty()
                .allMatch(line -> line.matches("agent_stood_still.* at least 3000 ms"));
    }
}
