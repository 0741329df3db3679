package io.tamada.features.observability.journal;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.http.WebQuestions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests the polling thread. The `ttl` is so short that it polls every 2 ms.
class IncidentsWatchTest {

    private static final LeaseTiming TIMING =
            new LeaseTiming(Duration.ofMillis(10), Duration.ofMillis(1), Duration.ofMillis(1));

    private final ClusterScene scene = new ClusterScene();
    private final List<String> noted = new CopyOnWriteArrayList<>();
    private final AtomicLong clockNanos = new AtomicLong();
    private final AtomicInteger processChecks = new AtomicInteger();
    private volatile Duration clockStep = Duration.ZERO;
    private volatile List<String> stopped = List.of();
    private volatile List<String> unreachable = List.of();
    private volatile long term;
    private volatile boolean probeFails;
    private final Incidents incidents =
            new Incidents(
                    event ->
                            noted.add(
                                    event.fields().get("cause")
                                            + ": "
                                            + event.fields().get("what")),
                    () -> new Monotonic(clockNanos.addAndGet(clockStep.toNanos())),
                    new WebQuestions());
    private final Thread thread;
    private int returned;

    IncidentsWatchTest() {
        cycle();
        thread =
                incidents.watch(
                        new Incidents.Probes(
                                this::stoppedProcesses, () -> unreachable, () -> term));
    }

    @AfterEach
    void anInterruptStopsTheThread() throws InterruptedException {
        thread.interrupt();
        assertThat(thread.join(Duration.ofSeconds(30))).isTrue();
    }

    private List<String> stoppedProcesses() {
        processChecks.incrementAndGet();
        if (probeFails) {
            throw new IllegalStateException("the probe has failed");
        }
        return stopped;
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

    /// Waits until every probe has been polled at least twice, and returns the new journal entries.
    private List<String> poll() throws InterruptedException {
        int target = processChecks.get() + 3;
        await("further polls", () -> processChecks.get() >= target);
        List<String> entries = List.copyOf(noted);
        int first = returned;
        returned = entries.size();
        return entries.subList(first, returned);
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
                .endsWith("term 5");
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
                .allMatch(line -> line.matches("agent_stood_still.* 3000 ms .*"));
    }

    @Test
    void theThreadSurvivesAFailingProbe() throws InterruptedException {
        probeFails = true;
        assertThat(poll()).isEmpty();
        stopped = List.of("41");
        probeFails = false;
        assertThat(poll()).singleElement().asString().startsWith("process_stopped");
    }
}
