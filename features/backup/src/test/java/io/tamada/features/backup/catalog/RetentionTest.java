package io.tamada.features.backup.catalog;

import static io.tamada.features.backup.catalog.CatalogSketch.minute;
import static io.tamada.features.backup.catalog.RepositoryNumber.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RetentionTest {

    private final CatalogSketch sketch =
            new CatalogSketch()
                    .wal(1, 1, 50)
                    .backup("A", 1, 2)
                    .backup("B!", 1, 10)
                    .backup("C", 1, 20)
                    .backup("C_1", 1, 25)
                    .backup("D", 1, 40);

    @Test
    void keepsTheBackupFromWhichTheStartOfThePeriodIsRestored() {
        assertThat(Retention.of(sketch.build(), 1, minute(39)))
                .isEqualTo(new Retention(List.of("A"), Map.of("B!", segment(10))));
        assertThat(Retention.of(sketch.build(), 1, minute(40)))
                .isEqualTo(new Retention(List.of("A", "C", "C_1"), Map.of("B!", segment(10))));
    }

    @Test
    void nothingExpiresWhileThePeriodBeginsBeforeTheFirstBackup() {
        assertThat(Retention.of(sketch.build(), 1, minute(1)).expired()).isEmpty();
    }

    @Test
    void theBackupsOfAFormerVersionExpireWhenThePresentVersionCoversThePeriod() {
        Catalog catalog = sketch.superseded("old").build();

        assertThat(Retention.of(catalog, 1, minute(1)).expired()).isEmpty();
        assertThat(Retention.of(catalog, 1, minute(2)))
                .isEqualTo(new Retention(List.of("old"), Map.of()));
    }

    @Test
    void keepsTheOlderBackupOnWhichTheStateAfterARollbackDepends() {
        Catalog catalog = sketch.rollback(1, 2, 5, 51).wal(2, 5, 9).build();

        assertThat(Retention.of(catalog, 2, minute(45)))
                .isEqualTo(new Retention(List.of(), Map.of()));
    }

    @Test
    void theWalThatWasRemovedAfterAKeptBackupIsNoGap() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 2, 2)
                        .backup("A!", 1, 2)
                        .wal(1, 9, 12)
                        .backup("B", 1, 9)
                        .build();

        assertThat(RecoveryWindow.of(catalog, 1).gaps()).isEmpty();
        assertThat(RecoveryWindow.of(catalog, 1).ranges()).hasSize(2);
    }

    @Test
    void aPeriodThatBeginsBeforeAnUpgradeKeepsWhatItNeedsOfTheFormerVersion() {
        Catalog catalog =
                new CatalogSketch().after(sketch).wal(1, 60, 70).backup("N", 1, 61).build();
        Map<String, WalSegment> kept = Map.of("B!", segment(10));

        assertThat(Retention.of(catalog, 1, minute(30)))
                .isEqualTo(new Retention(List.of("A"), kept));
        assertThat(Retention.of(catalog, 1, minute(61)))
                .isEqualTo(new Retention(List.of("A", "C", "C_1", "D"), kept));
        assertThat(Retention.deleting(catalog, "C"))
                .isEqualTo(new Retention(List.of("C", "C_1"), Map.of()));
    }

    @Test
    void aDifferentialBackupOnAKeptOneExpiresEvenIfItsWalWasRemovedEarlier() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 2, 3)
                        .backup("A!", 1, 2)
                        .backup("A!_1", 1, 3)
                        .wal(1, 9, 20)
                        .backup("B", 1, 9)
                        .backup("C", 1, 15)
                        .build();

        assertThat(Retention.of(catalog, 1, minute(10)))
                .isEqualTo(new Retention(List.of("A!_1"), Map.of("A!", segment(2))));
        assertThat(Retention.deleting(catalog, "B"))
                .as("the kept backup cannot reach the WAL of the deleted one")
                .isEqualTo(
                        new Retention(List.of("B"), Map.of("A!", segment(3), "A!_1", segment(3))));
    }

    @Test
    void aDeletionLeavesTheWalThatAKeptBackupStillReaches() {
        assertThat(Retention.deleting(sketch.build(), "A").walEnds()).isEmpty();
        assertThat(
                        Retention.deleting(
                                        new CatalogSketch().wal(1, 2, 2).backup("A!", 1, 2).build(),
                                        "B")
                                .walEnds())
                .as("the WAL after the newest backup is yet to come")
                .isEmpty();
    }

    private static WalSegment segment(int number) {
        return new WalSegment(1, number, CatalogSketch.SIZE);
    }

    /// Checks for random histories that every time in the period stays restorable.
    @Test
    void neverShrinksTheWindowWithinThePeriod() {
        Random random = new Random(27);
        for (int round = 0; round < 300; round++) {
            CatalogSketch history = new CatalogSketch().wal(1, 1, 2).backup("F0F", 1, 2);
            int timeline = 1;
            int segment = 2;
            int now = 2;
            for (int step = 1; step <= 12; step++) {
                int choice = random.nextInt(5);
                if (choice == 0) {
                    segment = 2 + random.nextInt(segment - 1);
                    int parent =
                            history.build()
                                    .ancestry(timeline)
                                    .segment(segment, CatalogSketch.SIZE)
                                    .timeline();
                    history.rollback(parent, ++timeline, segment, ++now)
                            .wal(timeline, segment, segment);
                }
                history.wal(timeline, segment + 1, segment + 3);
                segment += 3;
                now += 3;
                if (choice >= 3) {
                    history.backup("F" + step + "F", timeline, segment);
                }
            }
            Catalog before = history.build();
            int start = random.nextInt(now);
            List<String> expired = Retention.of(before, timeline, minute(start)).expired();
            Catalog after = before.without(backup -> expired.contains(backup.label()));
            for (int time = start; time <= now; time++) {
                var target = new RestoreTarget.AtTime(minute(time));
                assertThat(RestorePlanner.plan(FIRST, after, target, timeline, null, null))
                        .as("round %d, minute %d", round, time)
                        .hasSameClassAs(
                                RestorePlanner.plan(FIRST, before, target, timeline, null, null));
            }
        }
    }
}
