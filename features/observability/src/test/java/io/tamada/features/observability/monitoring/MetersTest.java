package io.tamada.features.observability.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.config.AgentSettings;
import io.tamada.config.SettingsReader;
import io.tamada.config.SettingsResult;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.decision.RuleId;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerTask;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.observability.events.EventRecorder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MetersTest {

    private static final String FILE =
            """
            scope: shop
            name: b
            etcd3: {hosts: "127.0.0.1:1"}
            restapi: {listen: "127.0.0.1:8008", connect_address: "127.0.0.1:8008"}
            postgresql:
              listen: 127.0.0.1:5432
              connect_address: 127.0.0.1:5432
              data_dir: /nonexistent/data
              authentication:
                superuser: {username: postgres, password: x}
                replication: {username: replicator, password: x}
            tamada: {webhooks: {pager: {url: "http://127.0.0.1:1/"}}}
            """;

    private final AgentSettings settings =
            ((SettingsResult.Loaded) SettingsReader.read(Map.of("PATRONI_CONFIGURATION", FILE)))
                    .settings();
    private final ClusterScene scene = new ClusterScene();
    private final EventRecorder events =
            new EventRecorder(() -> settings, _ -> {}, (_, _) -> {}, Runnable::run, () -> {});
    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Meters meters = new Meters(registry, () -> settings, events, scene.snapshot());

    private List<String> samples() {
        meters.observed(scene.snapshot());
        meters.refresh();
        return registry.scrape().lines().toList();
    }

    @Test
    void standbysStayCandidatesWhileThePrimaryIsDown() {
        assertThat(samples()).contains("tamada_failover_candidates 2.0", "tamada_members 3.0");
        scene.disconnect("c");
        assertThat(samples()).contains("tamada_failover_candidates 1.0");
        scene.change("a", member -> member.withState(MemberState.CRASHED));
        scene.disconnect("b");
        assertThat(samples()).contains("tamada_failover_candidates 2.0");
    }

    @Test
    void aDecisionOrOperationIsCountedOnceHoweverOftenItIsSeen() {
        scene.rule = RuleId.RACE_NOT_OURS;
        scene.postgres =
                new LocalPostgres(
                        scene.postgres.directory(),
                        scene.postgres.process(),
                        new ServerTask.Failed(
                                ServerTask.TaskKind.REWIND, scene.now(), "no WAL", 1));
        meters.observed(scene.snapshot());
        assertThat(samples())
                .contains(
                        "tamada_decisions_total{rule=\"E730\"} 1.0",
                        "tamada_operations_total{operation=\"rewind\",result=\"failed\"} 1.0");
    }

    @Test
    void countersAreZeroBeforeTheirFirstEvent() {
        List<String> samples = samples();
        assertThat(samples)
                .contains(
                        "tamada_operations_total{operation=\"rewind\",result=\"failed\"} 0.0",
                        "tamada_webhook_deliveries_total{result=\"failed\",webhook=\"pager\"} 0.0",
                        "tamada_webhook_deliveries_total{result=\"succeeded\",webhook=\"pager\"} 0.0");
        assertThat(samples)
                .filteredOn(line -> line.matches("tamada_operations_total.* 0\\.0"))
                .hasSize(2 * ServerTask.TaskKind.values().length);
        for (RuleId rule : RuleId.values()) {
            assertThat(samples)
                    .contains("tamada_decisions_total{rule=\"%s\"} 0.0".formatted(rule.code()));
        }
    }

    @Test
    void dropCountersExistBeforeTheFirstDrop() {
        meters.delivered("pager", false);
        assertThat(samples())
                .contains(
                        "tamada_webhook_dropped_events_total{reason=\"gone\",webhook=\"pager\"} 0.0",
                        "tamada_webhook_deliveries_total{result=\"failed\",webhook=\"pager\"} 1.0");
    }

    @Test
    void commandsThatCannotBeRecordedAreCounted() {
        for (int i = 0; i < 1003; i++) {
            events.add(EventKind.COMMAND, "b", "POST /reload", "me", Instant.EPOCH);
        }
        assertThat(samples()).contains("tamada_events_unrecorded_total 3.0");
    }
}
