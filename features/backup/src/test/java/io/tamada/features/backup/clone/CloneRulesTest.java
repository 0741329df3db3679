package io.tamada.features.backup.clone;

import static io.tamada.features.backup.catalog.CatalogSketch.SIZE;
import static io.tamada.features.backup.catalog.CatalogSketch.within;
import static io.tamada.features.backup.clone.CloneMethod.AUTO;
import static io.tamada.features.backup.clone.CloneMethod.BASEBACKUP;
import static io.tamada.features.backup.clone.CloneMethod.REPOSITORY;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.clone.CloneRules.UseBackup;
import io.tamada.features.backup.clone.CloneRules.UseBaseBackup;
import io.tamada.postgres.copy.CloneFacts;
import io.tamada.postgres.server.UpstreamWal;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CloneRulesTest {

    private static final long GB = 1L << 30;

    /// The upstream has the history that the sketch gives this timeline.
    private static UpstreamWal upstream(CatalogSketch history, int timeline, int segment) {
        List<TimelineHistory.Entry> entries =
                history.build().ancestry(timeline).forks().stream()
                        .map(it ->
                                new TimelineHistory.Entry(
                                        new Timeline(it.parent()), it.position(), "", null, null))
                        .toList();
        return new UpstreamWal(
                "7", new Timeline(timeline), new TimelineHistory(entries), within(segment), SIZE);
    }

    private static String choice(CloneMethod method, CloneFacts facts, Catalog catalog) {
        return switch (CloneRules.choose(method, facts, catalog)) {
            case UseBackup use -> use.backup().label() + " until " + use.end();
            case UseBaseBackup(String reason) -> reason;
        };
    }

    private static String forced(CatalogSketch repository, UpstreamWal upstream) {
        return choice(
                REPOSITORY, new CloneFacts(upstream, 15, GB, false, 100 * GB), repository.build());
    }

    private static CatalogSketch oneBackup() {
        return new CatalogSketch().wal(1, 1, 9).backup("A", 1, 2);
    }

    private static Catalog withBackup(long bytes, boolean hasPageErrors) {
        Catalog catalog = oneBackup().build();
        BackupEntry it = catalog.backups().getFirst();
        return catalog.withBackups(
                List.of(
                        new BackupEntry(
                                it.label(),
                                it.type(),
                                it.references(),
                                it.startedAt(),
                                it.stoppedAt(),
                                it.firstSegment(),
                                it.lastSegment(),
                                it.stopLsn(),
                                bytes,
                                it.storedBytes(),
                                hasPageErrors,
                                it.annotations())));
    }

    @ParameterizedTest
    @CsvSource({
        "AUTO, 1023, 1023, 10, true, have only 1023 MB",
        "AUTO, 0, 500, 10, true, have only 500 MB",
        "AUTO, 0, 1024, 10, false, A until",
        "AUTO, 1024, 1024, 17, false, A until",
        "AUTO, 1024, 1024, 18, false, whose replay would take longer",
        "AUTO, 1024, 1024, 33, true, A until",
        "AUTO, 1024, 1024, 34, true, whose replay would take longer",
        "AUTO, 1024, 3000, 10, true, have shrunk",
        "REPOSITORY, 20, 3000, 500, false, A until",
        "BASEBACKUP, 9000, 9000, 10, true, clone_method is basebackup"
    })
    void theSizesDecideUnlessAMethodIsSet(
            CloneMethod method,
            long databaseMb,
            long backupMb,
            int segment,
            boolean hasOldFiles,
            String expected) {
        var facts =
                new CloneFacts(
                        upstream(oneBackup(), 1, segment), 15, databaseMb << 20, hasOldFiles, GB);

        assertThat(choice(method, facts, withBackup(backupMb << 20, false))).contains(expected);
    }

    @Test
    void theRepositoryIsNotReadIfItCannotMatter() {
        assertThat(CloneRules.withoutCatalog(AUTO, GB - 1)).isNotNull();
        assertThat(CloneRules.withoutCatalog(BASEBACKUP, 0)).isNotNull();
        assertThat(CloneRules.withoutCatalog(AUTO, 0)).isNull();
        assertThat(CloneRules.withoutCatalog(REPOSITORY, 1)).isNull();
    }

    @Test
    void aBackupAfterTheForkOfTheLeadersTimelineIsIgnored() {
        CatalogSketch repository =
                oneBackup().backup("A_1", 1, 8).rollback(1, 2, 5, 20).wal(2, 5, 11);

        assertThat(forced(repository, upstream(repository, 2, 12)))
                .isEqualTo("A until 00000002000000000000000C");
    }

    @Test
    void aBackupOnAnAbandonedTimelineIsIgnored() {
        CatalogSketch repository =
                new CatalogSketch()
                        .failover(1, 2, 3)
                        .wal(2, 3, 9)
                        .backup("B", 2, 4)
                        .rollback(1, 3, 2, 20);

        assertThat(forced(repository, upstream(repository, 3, 12))).contains("no intact backup");
    }

    @Test
    void anotherTimelineWithTheSameNumberIsRefused() {
        CatalogSketch repository = oneBackup().failover(1, 2, 5).wal(2, 5, 11);

        assertThat(forced(repository, upstream(oneBackup().failover(1, 2, 6), 2, 12)))
                .contains("another history");
    }

    @Test
    void theWalEndsAtAGapOrAtTheUpstreamsPosition() {
        CatalogSketch repository = oneBackup().wal(1, 11, 20);

        assertThat(forced(repository, upstream(repository, 1, 21))).endsWith("0A");
        assertThat(forced(repository, upstream(repository, 1, 6))).endsWith("06");
        assertThat(forced(repository, upstream(repository, 1, 1))).contains("no intact backup");
    }

    @Test
    void aBackupWithoutItsOwnWalIsRefused() {
        CatalogSketch repository = new CatalogSketch().wal(1, 3, 9).backup("A", 1, 2);

        assertThat(forced(repository, upstream(repository, 1, 10)))
                .contains("lacks the WAL segment 000000010000000000000002");
    }

    @Test
    void theSettingOverridesNoSafetyCheck() {
        UpstreamWal upstream = upstream(oneBackup(), 1, 10);
        var facts = new CloneFacts(upstream, 15, GB, true, GB);
        Catalog catalog = oneBackup().build();

        assertThat(choice(REPOSITORY, facts, catalog.withSystemId("8"))).contains("another system");
        assertThat(choice(REPOSITORY, facts, catalog.withPostgresMajor(17))).contains("version");
        assertThat(choice(REPOSITORY, facts, withBackup(GB, true))).contains("no intact backup");
        assertThat(choice(REPOSITORY, new CloneFacts(upstream, 15, GB, true, 15 * SIZE), catalog))
                .contains("free disk space");
    }
}
