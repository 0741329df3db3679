package io.tamada.features.backup.diverged;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.postgres.diverged.KeptWal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LossTextTest {

    /// Timeline 2 begins at 0/100 and ends at 0/500.
    private static final TimelineHistory HISTORY =
            new TimelineHistory(List.of(entry(1, "0/100"), entry(2, "0/500")));

    private static TimelineHistory.Entry entry(int timeline, String end) {
        return new TimelineHistory.Entry(new Timeline(timeline), Lsn.parse(end), "", null, null);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0/80, true, true",
        "2, 0/300, true, true",
        "2, 0/500, true, false",
        "2, 0/300, false, false",
        "2, 0/100, true, false",
        "3, 0/600, true, false"
    })
    void transactionsAreRegainedOnlyIfTheClusterHasFollowedTheSameTimelineFurther(
            int timeline, String fork, boolean isExact, boolean isRegained) {
        KeptWal kept =
                new KeptWal(
                        Path.of("kept"),
                        "1",
                        new Timeline(timeline),
                        Lsn.parse(fork),
                        isExact,
                        Instant.EPOCH,
                        1,
                        null);

        assertThat(LossText.regained(kept, HISTORY).contains("do not copy them a second time"))
                .isEqualTo(isRegained);
    }
}
