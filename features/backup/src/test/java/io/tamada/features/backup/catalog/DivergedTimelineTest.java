package io.tamada.features.backup.catalog;

import static io.tamada.features.backup.catalog.CatalogSketch.SIZE;
import static io.tamada.features.backup.catalog.CatalogSketch.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RestorePlanner.RestoreChoice;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A member has kept the segments 5 and 6 of a timeline that has diverged in segment 5.
class DivergedTimelineTest {

    private static final Lsn FORK = new Lsn(within(5).value() + 8);
    private static final Ancestry FIRST = new Ancestry(1, List.of());

    @Test
    void startsFromTheBackupsBeforeTheForkAndLeavesTheCatalogUnchanged() {
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 4)
                        .backup("A", 1, 1)
                        .backup("B", 1, 3)
                        .failover(1, 2, 5)
                        .wal(2, 5, 9)
                        .backup("C", 2, 8)
                        .build();

        RestorePlan plan = choice(FIRST, catalog).orElseThrow(IllegalStateException::new);

        assertThat(plan.backups()).extracting(BackupEntry::label).containsExactly("B", "A");
        assertThat(plan.timeline()).isEqualTo(1);
        assertThat(catalog.archive().contains(new WalSegment(1, 5, SIZE))).isFalse();
    }

    @Test
    void ignoresTheArchivedTimelineThatHasTheSameNumber() {
        var own = new Ancestry(2, List.of(new Ancestry.TimelineFork(1, FORK, "")));
        Catalog catalog =
                new CatalogSketch()
                        .wal(1, 1, 5)
                        .backup("A", 1, 1)
                        .failover(1, 2, 6)
                        .wal(2, 6, 9)
                        .backup("B", 2, 6)
                        .build();

        RestorePlan plan = choice(own, catalog).orElseThrow(IllegalStateException::new);

        assertThat(plan.backups()).extracting(BackupEntry::label).containsExactly("A");
        assertThat(plan.ancestry()).isEqualTo(own);
    }

    @Test
    void usesTheMajorVersionThatHasWrittenTheWal() {
        var former = new CatalogSketch().wal(1, 1, 4).backup("A", 1, 1);
        Catalog catalog =
                new CatalogSketch()
                        .system("8")
                        .after(former)
                        .wal(1, 1, 9)
                        .backup("B", 1, 2)
                        .build();

        assertThat(choice(FIRST, catalog).orElseThrow(IllegalStateException::new).backup().label())
                .isEqualTo("A");
    }

    @Test
    void namesWhatTheRepositoryLacks() {
        Catalog late = new CatalogSketch().failover(1, 2, 5).wal(2, 5, 9).backup("A", 2, 8).build();
        Catalog gap = new CatalogSketch().wal(1, 1, 3).backup("A", 1, 1).build();

        assertThat(choice(FIRST, late).toString()).contains("has no backup that had ended before");
        assertThat(choice(FIRST, gap).toString()).contains("neither in the archive nor kept");
    }

    private static RestoreChoice choice(Ancestry ancestry, Catalog catalog) {
        List<WalSegment> kept = List.of(ancestry.segment(5, SIZE), ancestry.segment(6, SIZE));
        return new DivergedTimeline("7", ancestry, FORK, kept)
                .plan(catalog, new RestoreTarget.EndOfDivergedWal(Path.of("kept"), within(6)));
    }
}
