package io.tamada.features.backup.catalog;

import static io.tamada.features.backup.catalog.CatalogSketch.minute;
import static io.tamada.features.backup.catalog.CatalogSketch.within;
import static io.tamada.features.backup.catalog.RepositoryNumber.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RestorePlannerTest {

    /// Returns `LABEL along TIMELINE`, or the refusal.
    private static String plan(Catalog catalog, int timeline, RestoreTarget target) {
        return text(RestorePlanner.plan(FIRST, catalog, target, timeline, null, null));
    }

    private static String text(RestorePlanner.RestoreChoice choice) {
        return switch (choice) {
            case RestorePlanner.RestoreChoice.Reachable(var plan) ->
                    plan.backup().label() + " along " + plan.timeline();
            case RestorePlanner.RestoreChoice.Unreachable(String reason) -> reason;
        };
    }

    private static RestoreTarget at(int minute) {
        return new RestoreTarget.AtTime(minute(minute));
    }

    @Test
    void takesTheNewestBackupBeforeTheTarget() {
        Catalog catalog =
                new CatalogSketch().wal(1, 1, 20).backup("A", 1, 2).backup("A_1", 1, 10).build();

        assertThat(plan(catalog, 1, at(9))).isEqualTo("A along 1");
        assertThat(plan(catalog, 1, at(10))).isEqualTo("A_1 along 1");
        assertThat(plan(catalog, 1, new RestoreTarget.AtLsn(within(9)))).isEqualTo("A along 1");
        assertThat(plan(catalog, 1, new RestoreTarget.Latest())).isEqualTo("A_1 along 1");
        assertThat(plan(catalog, 1, new RestoreTarget.AtBackup("A"))).isEqualTo("A along 1");
    }

    @Test
    void refusesATargetOutsideTheWindowAndNamesTheWindow() {
        Catalog catalog = new CatalogSketch().wal(1, 1, 20).backup("A", 1, 2).build();
        String window =
                "from %s to %s"
                        .formatted(
                                RestoreTargets.shown(minute(2)), RestoreTargets.shown(minute(20)));

        assertThat(plan(catalog, 1, at(1))).contains("outside the recovery window", window);
        assertThat(plan(catalog, 1, at(21))).contains(window);
        assertThat(plan(catalog, 1, new RestoreTarget.AtLsn(within(21))))
                .contains("from 0/2001000 to 0/15000000");
        assertThat(plan(catalog, 1, new RestoreTarget.AtBackup("B"))).contains("has no backup B");
    }

    @Test
    void anArchivedMarkerExtendsTheWindowToItsTime() {
        Catalog catalog = new CatalogSketch().wal(1, 1, 20).backup("A", 1, 2).build();

        assertThat(text(RestorePlanner.plan(FIRST, catalog, at(21), 1, null, marker(20))))
                .isEqualTo("A along 1");
        assertThat(text(RestorePlanner.plan(FIRST, catalog, at(21), 1, null, marker(21))))
                .contains("outside");
    }

    private static WalMarker marker(int segment) {
        return new WalMarker(
                "m", new WalSegment(1, segment, CatalogSketch.SIZE), within(segment), minute(22));
    }

    @Test
    void crossesASkippedTimelineAndIgnoresABackupOnAnAbandonedOne() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 4)
                        .backup("A", 1, 2)
                        .failover(1, 2, 5)
                        .wal(2, 5, 8)
                        .backup("A_1", 2, 7)
                        .failover(1, 3, 5)
                        .wal(3, 5, 12)
                        .build();

        assertThat(plan(catalog, 3, at(11))).isEqualTo("A along 3");
        assertThat(RecoveryWindow.of(catalog, 3).gaps()).isEmpty();
        assertThat(text(RestorePlanner.plan(FIRST, catalog, at(8), 3, 2, null)))
                .isEqualTo("A_1 along 2");
    }

    @Test
    void ignoresABackupThatTheOldPrimaryFinishedAfterTheFork() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 8)
                        .backup("A", 1, 2)
                        .backup("A_1", 1, 7)
                        .failover(1, 2, 5)
                        .wal(2, 5, 12)
                        .build();

        assertThat(plan(catalog, 2, new RestoreTarget.Latest())).isEqualTo("A along 2");
    }

    @Test
    void doesNotCrossAGap() {
        var sketch =
                new CatalogSketch().wal(1, 1, 4).backup("A", 1, 2).failover(1, 2, 8).wal(2, 8, 12);
        RecoveryWindow window = RecoveryWindow.of(sketch.build(), 2);

        assertThat(window.reachesEnd()).isFalse();
        assertThat(window.gaps())
                .extracting(gap -> gap.first() + " " + gap.last())
                .containsExactly("000000010000000000000005 000000010000000000000007");
        assertThat(plan(sketch.build(), 2, at(3))).isEqualTo("A along 2");
        assertThat(plan(sketch.build(), 2, at(9))).contains("lacks the WAL from");
        assertThat(plan(sketch.build(), 2, new RestoreTarget.Latest())).contains("lacks the WAL");

        Catalog repaired = sketch.backup("A_1", 2, 10).build();
        assertThat(plan(repaired, 2, at(11))).isEqualTo("A_1 along 2");
        assertThat(plan(repaired, 2, at(9))).contains("outside");
    }

    @Test
    void aTimeBeforeARollbackMeansTheStateThatWasAbandoned() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 20)
                        .backup("A", 1, 2)
                        .backup("A_1", 1, 15)
                        .rollback(1, 2, 10, 21)
                        .wal(2, 10, 14)
                        .failover(2, 3, 15)
                        .wal(3, 15, 19)
                        .build();

        assertThat(plan(catalog, 3, at(18))).isEqualTo("A_1 along 1");
        assertThat(plan(catalog, 3, at(5))).isEqualTo("A along 1");
        assertThat(plan(catalog, 3, at(28))).isEqualTo("A along 3");
        assertThat(plan(catalog, 3, new RestoreTarget.Latest())).isEqualTo("A along 3");
    }

    @Test
    void refusesTheTimeBetweenAnAbandonedTimelineAndTheResumptionOfService() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 20)
                        .backup("A", 1, 2)
                        .rollback(1, 2, 10, 30)
                        .wal(2, 10, 14)
                        .build();

        assertThat(plan(catalog, 2, at(20))).isEqualTo("A along 1");
        assertThat(plan(catalog, 2, at(25))).contains("outside").doesNotContain("latest");
        assertThat(plan(catalog, 2, at(30))).isEqualTo("A along 2");
        assertThat(plan(catalog, 2, at(35))).contains("outside", "The target latest");
        assertThat(
                        plan(
                                catalog.withTimes(new WalTimes(catalog.times().ends(), Map.of())),
                                2,
                                at(31)))
                .contains("outside");
    }

    @Test
    void offersTheEarlierBackupsAsAlternativesAndLetsTheOperatorChoose() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 3)
                        .backup("A", 1, 2)
                        .wal(1, 5, 20)
                        .backup("B", 1, 6)
                        .backup("C", 1, 8)
                        .backup("D", 1, 12)
                        .build();
        var choice = RestorePlanner.plan(FIRST, catalog, at(10), 1, null, null);

        assertThat(((RestorePlanner.RestoreChoice.Reachable) choice).plan().backups())
                .extracting(BackupEntry::label)
                .containsExactly("C", "B");
        assertThat(text(RestorePlanner.startingFrom(choice, "B"))).isEqualTo("B along 1");
        assertThat(text(RestorePlanner.startingFrom(choice, "A"))).endsWith("can be reached: C, B");
        assertThat(text(RestorePlanner.startingFrom(choice, "D"))).endsWith("can be reached: C, B");
    }

    @Test
    void aTimeBeforeAMajorUpgradeIsRestoredFromTheFormerVersion() {
        var old = new CatalogSketch().wal(1, 1, 4).backup("A", 1, 2).failover(1, 2, 5).wal(2, 5, 8);
        Catalog catalog = new CatalogSketch().after(old).wal(1, 10, 20).backup("B", 1, 12).build();

        assertThat(plan(catalog, 1, at(7))).isEqualTo("A along 2");
        assertThat(plan(catalog, 1, new RestoreTarget.AtBackup("A"))).isEqualTo("A along 1");
        assertThat(plan(catalog, 1, at(13))).isEqualTo("B along 1");
        assertThat(plan(catalog, 1, at(11))).contains("(PostgreSQL 15), and from");
        assertThat(plan(new CatalogSketch().after(old).build(), 1, new RestoreTarget.Latest()))
                .contains("outside", "(PostgreSQL 15)");
    }

    @Test
    void theWalThatRetentionRemovesAfterAKeptBackupIsNoGap() {
        var sketch =
                new CatalogSketch()
                        .wal(1, 2, 2)
                        .backup("A!", 1, 2)
                        .wal(1, 5, 5)
                        .backup("A!_1", 1, 5)
                        .wal(1, 9, 12)
                        .backup("B", 1, 9);

        assertThat(RecoveryWindow.of(sketch.build(), 1).gaps()).isEmpty();
        assertThat(RecoveryWindow.of(sketch.wal(1, 6, 6).build(), 1).gaps()).hasSize(1);
    }

    @Test
    void aBackupWhoseOwnWalIsMissingCannotBeRestored() {
        Catalog catalog = new CatalogSketch().wal(1, 3, 9).backup("A", 1, 2).build();

        assertThat(plan(catalog, 1, new RestoreTarget.AtBackup("A")))
                .contains("lacks some of the WAL");
        assertThat(plan(catalog, 1, at(5))).contains("no backup that can be restored");
    }

    @Test
    void theIndexAgreesWithASetInAnyOrder() {
        Random random = new Random(27);
        for (int round = 0; round < 200; round++) {
            ArchiveIndex index = new ArchiveIndex();
            Set<Long> expected = new TreeSet<>();
            random.longs(40, 0, 50)
                    .forEach(number -> {
                        index.add(new WalSegment(1, number, CatalogSketch.SIZE));
                        expected.add(number);
                    });
            var runs = index.along(new Ancestry(1, List.of()), CatalogSketch.SIZE);

            assertThat(
                            runs.stream()
                                    .flatMap(run ->
                                            LongStream.rangeClosed(run.first(), run.last())
                                                    .boxed()))
                    .containsExactlyElementsOf(expected);
            assertThat(runs).allMatch(run -> !expected.contains(run.last() + 1));
        }
    }

    @Test
    void namesSegmentsOfAnySize() {
        WalSegment usual = new WalSegment(10, 257, 16L << 20);

        assertThat(usual).hasToString("0000000A0000000100000001");
        assertThat(WalSegment.parse("0000000A0000000100000001", 16L << 20)).isEqualTo(usual);
        assertThat(new WalSegment(1, 5, 1L << 30)).hasToString("000000010000000100000001");
    }

    @Test
    void readsAHistoryFileButNotAPlaceholder() {
        assertThat(Ancestry.parse(2, "# This timeline was begun elsewhere.\n")).isNull();
        assertThat(Ancestry.parse(2, "1\tnonsense\n")).isNull();
        assertThat(
                        Ancestry.parse(
                                4,
                                "1\t0/A0\tno recovery target specified\n\n3\t0/B0\tbefore LSN 0/B0\n"))
                .isNotNull()
                .satisfies(it ->
                        assertThat(it.forks())
                                .extracting(fork -> fork.parent() + " " + fork.isRollback())
                                .containsExactly("1 false", "3 true"));
    }
}
