package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.EventKind;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryPublisherTest {

    private final ClusterScene scene = new ClusterScene();
    private final AgentSettings settings =
            AgentFixtures.settings(AgentFixtures.SETTINGS, Path.of("/nonexistent"));
    private final EventLogEtcd etcd = new EventLogEtcd();
    private final List<EventLog> versionsRead = new ArrayList<>();
    private final EventRecorder events =
            new EventRecorder(
                    () -> settings, versionsRead::add, (_, _) -> {}, Runnable::run, () -> {});
    private final HistoryPublisher publisher =
            new HistoryPublisher(
                    settings.name(),
                    new PatroniControlStore(etcd, "/service/", "shop"),
                    events,
                    _ -> null,
                    (_, _) -> "",
                    scene);

    private void cycle() {
        publisher.observed(scene.snapshot(), Instant.EPOCH);
        assertThat(publisher.flush()).isTrue();
    }

    @Test
    void theLogIsReadOnceAndAgainOnlyAfterItHasChanged() {
        assertThat(events.hasRead()).isFalse();
        assertThat(events.isCurrent()).isFalse();

        etcd.store(
                "{\"events\": [{\"seq\": 7, \"kind\": \"failover\"}], \"counts\": {\"failover\": 2}}");
        cycle();
        assertThat(events.isCurrent()).isTrue();
        assertThat(events.log().count(EventKind.FAILOVER)).isEqualTo(2);

        etcd.store("{\"events\": [{\"seq\": 7}, {\"seq\": 8}]}");
        cycle();
        assertThat(events.log().last()).isEqualTo(7);
        events.changed();
        cycle();
        assertThat(events.log().last()).isEqualTo(8);
        assertThat(versionsRead).extracting(EventLog::last).containsExactly(7L, 8L);

        scene.storeFailure = "timeout";
        cycle();
        assertThat(events.isCurrent()).isFalse();
    }

    @Test
    void aStandbyRecordsAnAddedEventOnceEtcdAcceptsIt() {
        events.add(EventKind.COMMAND, "b", "a backup has started", "ann", Instant.EPOCH);
        cycle();
        assertThat(events.log().events()).isEmpty();

        etcd.writable = true;
        cycle();
        cycle();
        cycle();
        assertThat(events.log().events())
                .extracting(ClusterEvent::message)
                .containsExactly("a backup has started (by ann)");
    }
}
