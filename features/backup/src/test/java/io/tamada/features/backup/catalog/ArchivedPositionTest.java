package io.tamada.features.backup.catalog;

import static io.tamada.features.backup.catalog.RepositoryNumber.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchivedPositionTest {

    /// The segments 6 and 9 of the second timeline are missing.
    private static CatalogSketch archive() {
        return new CatalogSketch()
                .wal(1, 1, 3)
                .backup("A", 1, 2)
                .failover(1, 2, 4)
                .wal(2, 4, 5)
                .wal(2, 7, 8)
                .wal(2, 10, 12);
    }

    private static RecoveryWindow window(CatalogSketch sketch, int timeline, int firstQueued) {
        var archived = new ArchivedPosition(timeline, new Lsn(firstQueued * CatalogSketch.SIZE));
        return RecoveryWindow.of(archived.limit(sketch.build()), 2);
    }

    @ParameterizedTest
    @CsvSource({
        "2, 4, 0, 5",
        "2, 6, 0, 5",
        "2, 7, 1, 5",
        "2, 9, 1, 5",
        "2, 10, 2, 5",
        "3, 4, 2, 5"
    })
    void onlyASegmentThatTheLeaderHasArchivedOrGivenUpIsAGap(
            int timeline, int firstQueued, int gaps, int lastMinute) {
        RecoveryWindow window = window(archive(), timeline, firstQueued);

        assertThat(window.gaps()).hasSize(gaps);
        assertThat(window.reachesEnd()).isEqualTo(gaps == 0);
        assertThat(window.ranges().getLast().to()).isEqualTo(CatalogSketch.minute(lastMinute));
    }

    @Test
    void aBackupKeepsItsWalEvenIfThatHasOvertakenAQueuedSegment() {
        RecoveryWindow window = window(archive().backup("B", 2, 7), 2, 6);

        assertThat(window.reachesEnd()).isTrue();
        assertThat(window.ranges().getLast().to()).isEqualTo(CatalogSketch.minute(8));
    }

    @Test
    void withoutTheLeaderTheRefusalNamesATargetThatWorks() {
        Catalog catalog = archive().build();
        var refusal =
                (RestorePlanner.RestoreChoice.Unreachable)
                        RestorePlanner.plan(
                                FIRST, catalog, new RestoreTarget.Latest(), 2, null, null);
        String named =
                refusal.reason().replaceFirst(".*The target (.*) restores everything.*", "$1");
        RestoreTarget target = Objects.requireNonNull(RestoreTargets.parseAbsolute(named));

        assertThat(target).isEqualTo(new RestoreTarget.AtTime(CatalogSketch.minute(5)));
        assertThat(RestorePlanner.plan(FIRST, catalog, target, 2, null, null))
                .isInstanceOf(RestorePlanner.RestoreChoice.Reachable.class);
    }
}
