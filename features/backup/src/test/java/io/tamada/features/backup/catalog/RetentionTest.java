package io.tamada.features.backup.catalog;

import static io.tamada.features.backup.catalog.CatalogSketch.minute;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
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
                .isEqualTo(new Retention(List.of("A"), 2));
        assertThat(Retention.of(sketch.build(), 1, minute(40)))
                .isEqualTo(new Retention(List.of("A", "C"), 1));
    }

    @Test
    void nothingExpiresWhileThePeriodBeginsBeforeTheFirstBackup() {
        assertThat(Retention.of(sketch.build(), 1, minute(1)).expired()).isEmpty();
    }

    @Test
    void theBackupsOfAFormerVersionExpireWhenThePresentVersionCoversThePeriod() {
        Catalog catalog = sketch.superseded("old").build();

        assertThat(Retention.of(catalog, 1, minute(1)).expired()).isEmpty();
        assertThat(Retention.of(catalog, 1, minute(2))).isEqualTo(new Retention(List.of("old"), 4));
    }

    @Test
    void keepsTheOlderBackupOnWhichTheStateAfterARollbackDepends() {
        Catalog catalog = sketch.rollback(1, 2, 5, 51).wal(2, 5, 9).build();

        assertThat(Retention.of(catalog, 2, minute(45))).isEqualTo(new Retention(List.of(), 4));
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
                assertThat(RestorePlanner.plan(after, target, timeline, null, null))
                        .as("round %d, minute %d", round, time)
                        .hasSameClassAs(RestorePlanner.plan(before, target, timeline, null, null));
            }
        }
    }
}
