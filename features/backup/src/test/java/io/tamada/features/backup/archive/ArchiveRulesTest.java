package io.tamada.features.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.slot.ArchiveSlot;
import io.tamada.features.backup.archive.ReportedGaps.GapSpan;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.ArchiveIndex;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.CatalogSketch;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.catalog.WalTimes;
import io.tamada.postgres.config.ManagedArchiveCommand;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveRulesTest {

    private static final long SIZE = WalSegment.DEFAULT_SIZE;

    /// Timeline 2 began in segment 5 and timeline 4 in segment 8. The number 3 was skipped.
    private static final Ancestry ANCESTRY =
            Objects.requireNonNull(Ancestry.parse(4, "1\t0/50000A0\tx\n\n2\t0/8000100\tx\n"));

    @ParameterizedTest
    @CsvSource({
        "5000,   0, 90000, true,",
        " 112, 100, 90000, false, max_unarchived_wal (100 MB)",
        "  96, 100, 90000, true,",
        "  64,   1,     0, true,",
        "8000,   0,  2001, true,",
        "8000,   0,  1999, false, of the disk are free",
        "  80,   0,   100, true,  only 100 MB of the disk are free",
        "  80,   0,   100, false,"
    })
    void walIsGivenUpAboveTheLimitOrBeforeTheDiskIsFull(
            long unarchived, long limit, long free, boolean isFailing, @Nullable String expected) {
        String reason =
                ArchiveRules.whyGiveUp(unarchived << 20, limit << 20, free << 20, isFailing);
        if (expected == null) {
            assertThat(reason).isNull();
        } else {
            assertThat(reason).contains(expected);
        }
    }

    @Test
    void theOldestAndTheNewestSegmentAreNotDiscarded() {
        assertThat(ArchiveRules.discardable(segments(1, 3, 4, 5, 6), null))
                .isEqualTo(segments(1, 4, 5));
        assertThat(ArchiveRules.discardable(segments(1, 3, 6), null)).isEmpty();
        assertThat(ArchiveRules.discardable(List.of(), null)).isEmpty();
    }

    @Test
    void theOldestSegmentIsDiscardedOnlyIfTheRepositoryHasOtherContentsUnderItsName() {
        String problem =
                ArchiveRules.commandFailure(
                        "WAL file '000000010000000000000003' already exists in the repo1 archive with a different checksum");

        assertThat(problem).contains("move that segment's file out of the repository");
        assertThat(ArchiveRules.discardable(segments(1, 3, 4, 5), problem))
                .isEqualTo(segments(1, 3, 4));
        assertThat(ArchiveRules.discardable(segments(1, 4, 5, 6), problem))
                .isEqualTo(segments(1, 5));
        assertThat(
                        ArchiveRules.discardable(
                                segments(1, 3, 4, 5), ArchiveRules.commandFailure("timeout")))
                .isEqualTo(segments(1, 4));
    }

    @Test
    void theArchivedPositionIsTheStartOfTheFirstSegmentThatIsStillWanted() {
        WalSegment current = segment(1, 9);
        assertThat(ArchiveRules.archivedLsn(List.of(), current, 0)).hasToString("0/9000000");
        assertThat(ArchiveRules.archivedLsn(segments(1, 3, 8), current, 0))
                .hasToString("0/3000000");
        assertThat(ArchiveRules.archivedLsn(segments(1, 3, 8), current, 8))
                .hasToString("0/8000000");
        assertThat(ArchiveRules.archivedLsn(segments(1, 10), current, 0)).hasToString("0/9000000");
    }

    @Test
    void onlyCompleteSegmentsOfTheOwnHistoryAreMissing() {
        List<WalSegment> local = new ArrayList<>(segments(1, 1, 2, 3, 4, 5, 6));
        local.addAll(segments(2, 5, 6, 7, 8, 9));
        local.addAll(segments(4, 8, 9, 10));
        Catalog catalog = catalog(List.of(backup(1, 2, false)), segment(1, 2), segment(2, 6));
        assertThat(ArchiveRules.missing(local, ANCESTRY, segment(4, 9), catalog))
                .containsExactly(
                        segment(1, 3), segment(1, 4), segment(2, 5), segment(2, 7), segment(4, 8));
    }

    @Test
    void walThatNoBackupNeedsIsNotMissing() {
        List<WalSegment> local = segments(1, 2, 3, 4);
        WalSegment current = segment(4, 9);
        assertThat(ArchiveRules.missing(local, ANCESTRY, current, catalog(List.of()))).isEmpty();
        Catalog abandoned = catalog(List.of(backup(3, 2, false)));
        assertThat(ArchiveRules.missing(local, ANCESTRY, current, abandoned)).isEmpty();
        Catalog expired = catalog(List.of(backup(1, 1, true), backup(1, 4, false)));
        assertThat(ArchiveRules.missing(local, ANCESTRY, current, expired))
                .isEqualTo(segments(1, 4));
        Catalog onlyKept = catalog(List.of(backup(1, 3, true)));
        assertThat(ArchiveRules.missing(local, ANCESTRY, current, onlyKept))
                .isEqualTo(segments(1, 3, 4));
    }

    @Test
    void aServerThatDoesNotRunTheManagedCommandIsReported() {
        Path state = Path.of("/data.tamada");
        String managed = ManagedArchiveCommand.resolve(ManagedArchiveCommand.ARCHIVE, state);
        assertThat(ArchiveRules.misconfiguration("on", managed, "", state)).isNull();
        assertThat(ArchiveRules.misconfiguration("always", managed, "", state)).isNull();
        assertThat(ArchiveRules.misconfiguration("off", "(disabled)", "", state))
                .startsWith("archive_mode is off");
        assertThat(ArchiveRules.misconfiguration("on", managed, "basic_archive", state))
                .startsWith("archive_library is set");
        assertThat(ArchiveRules.misconfiguration("on", "push --password=hidden", "", state))
                .startsWith("archive_command is not")
                .doesNotContain("hidden");
    }

    @Test
    void theHaLoopRecognizesTheManagedCommand() {
        ClusterConfig config = ClusterConfig.DEFAULTS;
        var parameters = new TreeMap<>(Map.of("archive_command", ManagedArchiveCommand.ARCHIVE));
        assertThat(ArchiveSlot.isWanted(config)).isFalse();
        assertThat(
                        ArchiveSlot.isWanted(
                                config.withPostgres(config.postgres().withParameters(parameters))))
                .isTrue();
    }

    @Test
    void aGapThatGrowsAcrossAFailoverIsReportedOnce() {
        ReportedGaps gaps = ReportedGaps.NONE.with(span(1, 3, 1, 9));
        assertThat(gaps.includes(span(1, 9, 2, 20))).isTrue();
        gaps = gaps.with(span(1, 9, 2, 20));
        assertThat(gaps.spans()).containsExactly(span(1, 3, 2, 20));
        assertThat(gaps.includes(span(2, 12, 2, 15))).isTrue();
        assertThat(gaps.includes(span(2, 21, 2, 30))).isFalse();
        // After a rollback, a later timeline uses the same positions again.
        assertThat(gaps.includes(span(3, 4, 3, 6))).isFalse();
    }

    private static GapSpan span(int timeline, long first, int nextTimeline, long next) {
        return new GapSpan(
                segment(timeline, first).toString(), segment(nextTimeline, next).toString());
    }

    private static WalSegment segment(int timeline, long number) {
        return new WalSegment(timeline, number, SIZE);
    }

    private static List<WalSegment> segments(int timeline, long... numbers) {
        return LongStream.of(numbers).mapToObj(number -> segment(timeline, number)).toList();
    }

    private static BackupEntry backup(int timeline, long number, boolean isKept) {
        WalSegment at = segment(timeline, number);
        return new BackupEntry(
                "b" + number,
                "full",
                List.of(),
                Instant.EPOCH,
                Instant.EPOCH,
                at,
                at,
                at.end(),
                0,
                0,
                false,
                isKept ? Map.of(BackupEntry.KEEP, "true") : Map.of());
    }

    private static Catalog catalog(List<BackupEntry> backups, WalSegment... archived) {
        ArchiveIndex index = new ArchiveIndex();
        for (WalSegment segment : archived) {
            index.add(segment);
        }
        return new Catalog("1", 15, backups, index, Map.of(), SIZE, WalTimes.NONE, "", List.of());
    }

    @Test
    void theWalOfTheSecondRepositoryIsGivenUpBeforeThatOfTheFirst() {
        long gigabyte = 1L << 30;
        assertThat(ArchiveRules.whyGiveUpSecond(4 * gigabyte, 0, 5 * gigabyte)).isNull();
        assertThat(ArchiveRules.whyGiveUpSecond(4 * gigabyte, 0, 3 * gigabyte))
                .contains("are free");
        assertThat(ArchiveRules.whyGiveUp(4 * gigabyte, 0, 3 * gigabyte, true)).isNull();
        assertThat(ArchiveRules.whyGiveUpSecond(2 * gigabyte, gigabyte, 9 * gigabyte))
                .contains("max_unarchived_wal");
        assertThat(ArchiveRules.whyGiveUpSecond(32L << 20, 1, 0)).isNull();
    }

    private static List<String> onlyIn(CatalogSketch source, CatalogSketch target) {
        return ArchiveRules.onlyIn(source.build(), target.build())
                .map(it -> it.timeline() + "/" + it.number())
                .toList();
    }

    @Test
    void theSecondRepositoryGetsWhatItsBackupsNeedFromTheFirst() {
        var first = new CatalogSketch().wal(1, 1, 9).rollback(1, 2, 6, 20).wal(2, 6, 7);
        assertThat(
                        onlyIn(
                                first,
                                new CatalogSketch()
                                        .backup("A", 1, 4)
                                        .wal(1, 4, 4)
                                        .wal(1, 6, 7)
                                        .wal(2, 7, 7)))
                .as("a gap, the end of the abandoned timeline, and the start of the new one")
                .containsExactly("1/5", "1/8", "1/9", "2/6");
        assertThat(
                        onlyIn(
                                first,
                                new CatalogSketch()
                                        .backup("K!", 1, 2)
                                        .wal(1, 2, 2)
                                        .backup("B", 2, 7)
                                        .wal(2, 7, 7)))
                .as("WAL that has expired after a kept backup")
                .isEmpty();
        assertThat(onlyIn(first, new CatalogSketch())).as("no backup").isEmpty();
        assertThat(onlyIn(first, new CatalogSketch().system("8").backup("A", 1, 4)))
                .as("another major version")
                .isEmpty();
    }

    @Test
    void aGapAtTheEndOfTheArchiveIsFoundToo() {
        Catalog catalog = new CatalogSketch().backup("A", 1, 2).wal(1, 2, 3).wal(1, 5, 6).build();
        Ancestry ancestry = catalog.ancestry(1);
        assertThat(ArchiveRules.gapsBefore(4, ancestry, catalog)).isEmpty();
        assertThat(ArchiveRules.gapsBefore(7, ancestry, catalog)).hasSize(1);
        assertThat(ArchiveRules.gapsBefore(9, ancestry, catalog))
                .extracting(it -> it.first().substring(23) + "-" + it.next().substring(23))
                .containsExactly("4-5", "7-9");
    }
}
