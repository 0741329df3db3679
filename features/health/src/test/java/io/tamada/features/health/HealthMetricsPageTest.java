package io.tamada.features.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.ClusterScene;
import io.tamada.features.api.Diagnosis.Grade;
import io.tamada.features.api.MetricsPage;
import io.tamada.features.health.HealthReport.HealthFinding;
import io.tamada.rest.api.ApiJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks this feature's section of the [MetricsPage], and the limits of what a primary reports.
class HealthMetricsPageTest {

    private static MemberHealthState primary(int databases, long xidAge) {
        return primary(databases, xidAge, 0);
    }

    private static MemberHealthState primary(int databases, long xidAge, double memberUse) {
        List<ServerSurvey.DatabaseRow> rows =
                IntStream.range(0, databases)
                        .mapToObj(oid ->
                                new ServerSurvey.DatabaseRow(
                                        oid,
                                        "private" + oid,
                                        xidAge,
                                        0,
                                        1,
                                        0,
                                        true,
                                        false,
                                        "recorded 1, now 2"))
                        .toList();
        var sequence =
                new DatabaseSurvey.SequenceUse("private", "private", 9, true, true, 1, 0, null);
        var facts = new DatabaseSurvey(1, 1, List.of(sequence), List.of());
        var holder =
                new ServerSurvey.HorizonHolder(
                        ServerSurvey.HolderKind.PREPARED_TRANSACTION,
                        xidAge,
                        "private",
                        "private",
                        "private",
                        false);
        var results =
                new ServerCheckRunner.ServerResults(
                        new ServerSurvey(
                                true,
                                200_000_000,
                                400_000_000,
                                1L,
                                memberUse,
                                rows,
                                List.of(holder)),
                        Instant.EPOCH,
                        rows.stream()
                                .map(row ->
                                        new DatabaseSchedule.CheckedDatabase(
                                                row, facts, null, 0, "private"))
                                .toList(),
                        "private");
        EtcdSample etcd = EtcdSampleTest.sample(1, 1, 5, 6);
        return new MemberHealthState(
                "a",
                new ClusterScene().view,
                null,
                RemedyCommandsTest.COMMANDS,
                results,
                new TreeMap<>(Map.of("data", new DiskTrend.DiskForecast(60, true))),
                List.of(new StandbyLagTracker.StandbyDelay("b", Duration.ZERO, true, "")),
                new EtcdMetricsPoller.EtcdResults(etcd, etcd.finding(etcd)));
    }

    private static String scrape(MemberHealthState state) {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        HealthMetrics.bind(registry, "shop", () -> state);
        return registry.scrape();
    }

    @Test
    void theSectionIsUpToDate() throws IOException {
        MetricsPage.check("features/health", scrape(primary(1, 0)));
    }

    @Test
    void theOutputIsBoundedAndThePublicPartHasNoName() {
        MemberHealthState large = primary(500, 1_000_000_000);
        assertThat(scrape(large))
                .hasLineCount((int) scrape(primary(1, 0)).lines().count())
                .doesNotContain("private");
        assertThat(large.report().findings()).hasSizeLessThan(40);
        assertThat(ApiJson.text(large.report())).contains("private");
        assertThat(ApiJson.text(large.report().withoutNames())).doesNotContain("private");
    }

    @Test
    void theGradeOfAnAgeDependsOnTheDistanceToTheLimit() {
        assertThat(
                        Stream.of(400_000_000, 400_000_001, 1_500_000_001)
                                .flatMap(age -> primary(1, age).report().findings().stream())
                                .filter(it -> it.check().equals("transaction ID age"))
                                .map(HealthFinding::grade))
                .containsExactly(Grade.OK, Grade.WARN, Grade.FAIL);
    }

    @Test
    void theSpaceForMultixactMembersIsGradedWhileTheAgeIsLow() {
        assertThat(
                        Stream.of(0.5, 0.61, 0.81)
                                .flatMap(use -> primary(1, 0, use).report().findings().stream())
                                .filter(it -> it.check().equals("multixact members"))
                                .map(HealthFinding::grade))
                .containsExactly(Grade.OK, Grade.WARN, Grade.FAIL);
    }
}
