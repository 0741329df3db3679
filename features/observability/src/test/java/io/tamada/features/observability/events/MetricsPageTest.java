package io.tamada.features.observability.events;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.config.AgentSettings;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.Storage;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.AgentFixtures;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.MetricsPage;
import io.tamada.features.observability.monitoring.Meters;
import io.tamada.rest.ApiFixture;
import io.tamada.rest.MonitoringState.EventTotals;
import io.tamada.rest.document.DocumentHeader;
import io.tamada.rest.document.MetricsDocument;
import io.tamada.rest.document.StatusFacts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Checks the sections of the [MetricsPage] for the agent itself and for this feature.
class MetricsPageTest {

    /// The sample is a primary with a standby, a slot, a guard and a watchdog.
    @Test
    void theSectionOfTheAgentIsUpToDate() throws IOException {
        ApiFixture member = new ApiFixture();
        Layer armed = new Layer(FencingMode.AUTOMATIC, LayerState.ARMED, null, null, 0, 0);
        member.fencing = new FencingStatus(armed, armed);
        Storage.Space space = new Storage.Space(50, 100);
        member.storage = new Storage(new Storage.Failing("full", member.now), space, space);
        member.monitoring.publish(new EventTotals(0, Set.of()));
        member.primary();
        var slot = new ServerStatus.SlotState("node_b", true, true, ApiFixture.LEADER_LSN);
        var facts =
                new StatusFacts(
                        new DocumentHeader(
                                "demo",
                                new MemberName("node-a"),
                                null,
                                member.tags,
                                "0.1.0",
                                "4.1.3"),
                        member.snapshots.latest(),
                        member.probe.latest(),
                        member.primaryStatus().withSlots(List.of(slot)),
                        /* leads= */ true,
                        0,
                        0,
                        0);
        byte[] scrape =
                MetricsDocument.of(
                        facts, member.deadline.current(), member.now, member.agentFacts());

        MetricsPage.check("rest", new String(scrape, StandardCharsets.UTF_8));
    }

    /// The sample is a member that has a webhook and has read the event log.
    @Test
    void theSectionOfThisFeatureIsUpToDate() throws IOException {
        AgentSettings settings =
                AgentFixtures.settings(
                        AgentFixtures.SETTINGS
                                + "tamada: {webhooks: {pager: {url: \"http://127.0.0.1:1/\"}}}\n",
                        Path.of("/nonexistent"));
        ClusterScene scene = new ClusterScene();
        var events = new EventRecorder(() -> settings, _ -> {}, (_, _) -> {}, _ -> {}, () -> {});
        var store = new PatroniControlStore(new EventLogEtcd(), "/service/", "shop");
        var publisher =
                new HistoryPublisher(
                        settings.name(), store, events, _ -> null, (_, _) -> "", scene);
        publisher.observed(scene.snapshot(), Instant.EPOCH);
        assertThat(publisher.flush()).isTrue();
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new Meters(registry, () -> settings, events, scene.snapshot()).refresh();

        MetricsPage.check("features/observability", registry.scrape());
        // Micrometer holds the recorder only by a weak reference.
        assertThat(events.hasRead()).isTrue();
    }

    @Test
    void everyModuleWithMetricsHasASection() throws IOException {
        MetricsPage.checkModules();
    }
}
