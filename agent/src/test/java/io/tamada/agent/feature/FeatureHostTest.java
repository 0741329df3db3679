package io.tamada.agent.feature;

import static io.tamada.features.api.AgentFixtures.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.config.mapping.SettingsMapping;
import io.tamada.core.cluster.Departures;
import io.tamada.core.loop.Snapshot;
import io.tamada.dcs.grpc.EtcdConnection;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.Feature;
import io.tamada.features.api.Feature.CloseReason;
import io.tamada.features.api.FeatureContext;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.status.FeatureReport.FeatureCheck;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Checks what the host delivers to a feature, and in which order.
@Timeout(60)
class FeatureHostTest {

    /// A cycle of the fixture takes one second.
    private static final int SETTLING_CYCLES = (int) SnapshotChanges.SETTLING_TIME.toSeconds();

    private final HostFixture fixture = new HostFixture();
    private final List<Object> received = new CopyOnWriteArrayList<>();

    /// Records its calls. It blocks in the first snapshot until the fixture is closed.
    private final class RecordingFeature implements Feature {

        private final FeatureContext context;
        private final boolean everySnapshot;

        RecordingFeature(FeatureContext context, boolean everySnapshot) {
            this.context = context;
            this.everySnapshot = everySnapshot;
        }

        @Override
        public void start() {
            context.onEtcdConnected(_ -> received.add("connected"));
            context.onKeyChange(Bytes.utf8("/shop/mine"), () -> received.add("changed"));
        }

        @Override
        public boolean observesEverySnapshot() {
            return everySnapshot;
        }

        @Override
        public void observe(Snapshot snapshot) {
            received.add(snapshot);
            fixture.block();
        }

        @Override
        public void close(CloseReason reason) {
            received.add(reason);
        }
    }

    @AfterEach
    void releaseBlockedCallbacks() {
        fixture.close();
    }

    private FeatureHost startBusyFeature(boolean everySnapshot) throws InterruptedException {
        fixture.add("recorder", context -> new RecordingFeature(context, everySnapshot));
        FeatureHost host = fixture.start();
        fixture.cycle(host);
        fixture.awaitBlocked();
        received.clear();
        return host;
    }

    private List<Snapshot> cycles(FeatureHost host, int count) {
        return IntStream.range(0, count).mapToObj(_ -> fixture.cycle(host)).toList();
    }

    private void releaseAndClose(FeatureHost host) {
        fixture.close();
        host.close(CloseReason.SERVER_STOPPED);
        assertThat(received.removeLast()).isEqualTo(CloseReason.SERVER_STOPPED);
    }

    @Test
    void aBusyFeatureSkipsToTheLatestSnapshot() throws Exception {
        FeatureHost host = startBusyFeature(false);
        List<Snapshot> published = cycles(host, 2 * FeatureMailbox.CAPACITY);
        releaseAndClose(host);
        assertThat(received).containsExactly(published.getLast());
        assertThat(HostFixture.report(host, "recorder").checks()).isEmpty();
    }

    @Test
    void aFeatureCanReceiveEverySnapshotInOrder() throws Exception {
        FeatureHost host = startBusyFeature(true);
        List<Snapshot> published = cycles(host, 100);
        releaseAndClose(host);
        assertThat(received).isEqualTo(published);
    }

    private FeatureHost startFeatureWithInterval(Duration interval) throws InterruptedException {
        fixture.add(
                "resting",
                _ ->
                        new Feature() {
                            @Override
                            public boolean observesEverySnapshot() {
                                return true;
                            }

                            @Override
                            public void observe(Snapshot snapshot) {
                                received.add(snapshot);
                            }

                            @Override
                            public Duration observationInterval() {
                                return interval;
                            }

                            @Override
                            public void close(CloseReason reason) {
                                received.add(reason);
                            }
                        });
        FeatureHost host = fixture.start();
        await("the start", () -> host.find(Feature.class) != null);
        List<Snapshot> settling = cycles(host, SETTLING_CYCLES);
        await("the snapshots after the start", () -> received.equals(settling));
        received.clear();
        return host;
    }

    @Test
    void anUnusedFeatureIsWokenOnlyAfterAChange() throws Exception {
        FeatureHost host = startFeatureWithInterval(Feature.UNTIL_CHANGE);
        var _ = cycles(host, 100);

        fixture.scene.view =
                fixture.scene.view.withDepartures(
                        new Departures(new TreeSet<>(List.of("gone")), new TreeSet<>()));
        List<Snapshot> afterChange = cycles(host, 100);

        releaseAndClose(host);
        assertThat(received).isEqualTo(afterChange.subList(0, SETTLING_CYCLES));
    }

    @Test
    void aFeatureWithAnIntervalReceivesOneSnapshotInEach() throws Exception {
        FeatureHost host = startFeatureWithInterval(Duration.ofSeconds(5));
        List<Snapshot> published = cycles(host, 12);
        releaseAndClose(host);
        assertThat(received).containsExactly(published.get(4), published.get(9));
    }

    @Test
    void aFullQueueDropsTheOldestSnapshotsAndReportsIt() throws Exception {
        FeatureHost host = startBusyFeature(true);
        List<Snapshot> published = cycles(host, FeatureMailbox.CAPACITY + 3);
        assertThat(HostFixture.report(host, "recorder").checks())
                .extracting(FeatureCheck::message)
                .containsExactly(
                        "queue was full, and a snapshot or an event was dropped (3 times)");
        fixture.close();
        await("the last snapshot", () -> received.contains(published.getLast()));
        assertThat(received).isEqualTo(published.subList(3, published.size()));
    }

    @Test
    void changesOfSubscribedKeysAreCoalesced() throws Exception {
        FeatureHost host = startBusyFeature(false);
        host.keyChanged(Bytes.utf8("/shop/other"));
        Snapshot snapshot = fixture.cycle(host);
        host.keyChanged(Bytes.utf8("/shop/mine/1"));
        host.keyChanged(Bytes.utf8("/shop/mine/2"));
        releaseAndClose(host);
        assertThat(received).containsExactly(snapshot, "changed");
    }

    @Test
    void aRestartOfTheWatchCountsAsAChangeOfEveryKey() throws Exception {
        FeatureHost host = startBusyFeature(false);
        host.keyChanged(null);
        releaseAndClose(host);
        assertThat(received).containsExactly("changed");
    }

    @Test
    void aSlowFeatureLearnsOfEtcdBeforeItsFirstSnapshot() {
        fixture.add(
                "recorder",
                context -> {
                    fixture.block();
                    return new RecordingFeature(context, true);
                });
        FeatureHost host = fixture.start();
        try (var etcd = EtcdConnection.open(SettingsMapping.etcd(fixture.settings.etcd3()))) {
            host.connected(etcd);
            Snapshot first = fixture.cycle(host);
            releaseAndClose(host);
            assertThat(received).containsExactly("connected", first);
        }
    }

    @Test
    void aFeatureCanBeLookedUpOnlyWhileItRuns() throws Exception {
        FeatureHost host = startBusyFeature(false);
        assertThat(host.find(RecordingFeature.class)).isNotNull();
        releaseAndClose(host);
        assertThatThrownBy(() -> host.get(RecordingFeature.class))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        refusal -> assertThat(refusal.problem().status()).isEqualTo(503));
    }

    @Test
    void aRepeatedTaskSurvivesFailuresAndEndsWhenTheFeatureIsClosed() throws Exception {
        AtomicInteger runs = new AtomicInteger();
        List<Thread> threads = new CopyOnWriteArrayList<>();
        fixture.add(
                "timer",
                context ->
                        new Feature() {
                            @Override
                            public void start() {
                                threads.add(
                                        context.threads()
                                                .repeat("tick", Duration.ofMillis(1), this::tick));
                            }

                            private void tick() {
                                if (runs.incrementAndGet() <= 2) {
                                    throw new IllegalStateException();
                                }
                            }
                        });
        FeatureHost host = fixture.start();
        await("four runs", () -> runs.get() >= 4);
        assertThat(HostFixture.report(host, "timer").checks())
                .extracting(FeatureCheck::message)
                .containsExactly(
                        "thread tick failed with java.lang.IllegalStateException (2 times), and has recovered");
        host.close(CloseReason.SERVER_STOPPED);
        threads.getFirst().join();
    }
}
