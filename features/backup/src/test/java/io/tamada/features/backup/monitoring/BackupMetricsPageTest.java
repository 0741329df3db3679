package io.tamada.features.backup.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tamada.features.api.MetricsPage;
import io.tamada.features.backup.monitoring.BackupGauges.LeaderState;
import io.tamada.features.backup.monitoring.CatalogSummary.BackupSummary;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.report.ProofResult;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Checks the values of the [BackupGauges], and their section of the [MetricsPage].
class BackupMetricsPageTest {

    private static final CatalogSummary CATALOG =
            new CatalogSummary(
                    "/mnt/backup",
                    at(900),
                    new BackupSummary(at(500), at(520), 7000, 100),
                    new BackupSummary(at(100), at(190), 6000, 2000),
                    at(5000),
                    at(191),
                    at(880),
                    2,
                    true);
    private static final ProofResult PROOF =
            new ProofResult(false, at(700), "b", "", 1, 42, 7000, "It has failed.", at(300));
    private static final LeaderState HEALTHY =
            new LeaderState(true, CATALOG, archiver(null), PROOF, at(8000));

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final BackupGauges gauges = new BackupGauges(registry);

    private static Instant at(long second) {
        return Instant.ofEpochSecond(second);
    }

    private static ArchiverStatus archiver(@Nullable Instant discardedAt) {
        return new ArchiverStatus("a", 2, 32, 9, null, null, discardedAt, null);
    }

    private List<String> series(boolean isConfigured, @Nullable LeaderState state) {
        gauges.update(isConfigured, state);
        return registry.scrape()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.replaceAll("^tamada_backup_|\\.0$", ""))
                .toList();
    }

    @Test
    void theSectionIsUpToDate() throws IOException {
        gauges.update(true, HEALTHY);

        gauges.updateSecond(HEALTHY);
        MetricsPage.check("features/backup", registry.scrape());
    }

    @Test
    void theLeaderExportsWhatItKnows() {
        assertThat(series(true, HEALTHY))
                .containsExactlyInAnyOrder(
                        "configured 1",
                        "repository_readable 1",
                        "repository_read_timestamp_seconds 900",
                        "recoverable 1",
                        "wal_discarded 0",
                        "gaps 2",
                        "due_timestamp_seconds 5000",
                        "window_start_timestamp_seconds 191",
                        "window_end_timestamp_seconds 880",
                        "last_timestamp_seconds 520",
                        "last_duration_seconds 20",
                        "last_database_bytes 7000",
                        "last_stored_bytes 100",
                        "last_full_timestamp_seconds 190",
                        "last_full_duration_seconds 90",
                        "last_full_database_bytes 6000",
                        "last_full_stored_bytes 2000",
                        "archive_failing 0",
                        "archive_lag_seconds 9",
                        "archive_pending_bytes 32",
                        "proof_succeeded 0",
                        "proof_timestamp_seconds 700",
                        "proof_duration_seconds 42",
                        "proof_success_timestamp_seconds 300",
                        "proof_due_timestamp_seconds 8000");
    }

    @Test
    void aFormerLeaderExportsOnlyWhetherBackupsAreConfigured() {
        gauges.update(true, HEALTHY);

        assertThat(series(true, null)).containsExactly("configured 1");
        assertThat(series(false, null)).containsExactly("configured 0");
    }

    @Test
    void anUnreadableRepositoryKeepsItsBackupsButIsNotRecoverable() {
        assertThat(series(true, new LeaderState(false, CATALOG, null, null, null)))
                .contains("repository_readable 0", "recoverable 0", "last_timestamp_seconds 520");
        assertThat(series(true, new LeaderState(false, null, null, null, null)))
                .containsExactlyInAnyOrder(
                        "configured 1", "repository_readable 0", "recoverable 0");
    }

    @Test
    void discardedWalCountsUntilABackupHasStartedAfterIt() {
        assertThat(series(true, new LeaderState(true, CATALOG, archiver(at(510)), null, null)))
                .contains("wal_discarded 1", "recoverable 0");
        assertThat(series(true, new LeaderState(true, CATALOG, archiver(at(490)), null, null)))
                .contains("wal_discarded 0", "recoverable 1");
    }

    @Test
    void theSecondRepositoryIsHealthyUnlessAnyPartOfItFails() {
        gauges.updateSecond(new LeaderState(true, CATALOG, archiver(null), null, null));
        assertThat(series(true, null)).contains("second_healthy 1");
        for (LeaderState state :
                List.of(
                        HEALTHY,
                        new LeaderState(false, CATALOG, archiver(null), null, null),
                        new LeaderState(true, CATALOG, null, null, null))) {
            gauges.updateSecond(state);
            assertThat(series(true, null)).contains("second_healthy 0");
        }
    }
}
