package io.tamada.postgres.diverged;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.postgres.files.TimelineFiles;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForkPointTest {

    /// A history lists each ended timeline as `NUMBER:SWITCH_POINT`, and then the current one.
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a failover                     | 1               | true  | 1:0/50 2               | 0/50
                    two failovers                  | 1               | true  | 1:0/50 2:0/70 3        | 0/50
                    a standby on the old timeline  | 1:0/50 2        | false | 1:0/50 2:0/70 3        | 0/70
                    a standby that follows         | 1:0/50 2        | false | 1:0/50 2               | none
                    a promotion that was abandoned | 1:0/50 2        | true  | 1                      | 0/50
                    a skipped number               | 1:0/60 2        | true  | 1:0/50 2:0/50 3        | 0/50
                    a skip at the same position    | 1:0/50 2        | true  | 1:0/50 2:0/50 3        | 0/50
                    a standby after a skip         | 1:0/50 2:0/50 3 | false | 1:0/50 2:0/50 3:0/90 4 | 0/90
                    a rollback before a failover   | 1:0/50 2        | false | 1:0/20 3               | 0/20
                    one number, two positions      | 1:0/60 2        | false | 1:0/50 2               | 0/50
                    one number, one position       | 1:0/50 2        | true  | 1:0/50 2               | 0/50 or later
                    two primaries on timeline 1    | 1               | true  | 1                      | 0/0 or later
                    no local history file          | 2               | true  | 1:0/50 2:0/70 3        | 0/70
                    no common timeline             | 5               | false | 1:0/50 2               | 0/0 or later
                    """)
    void isFoundInTheHistories(
            String name, String local, boolean wasPrimary, String other, String expected) {
        ForkPoint fork =
                ForkPoint.of(
                        timeline(local),
                        history(local),
                        wasPrimary,
                        timeline(other),
                        history(other));

        assertThat(fork == null ? "none" : fork.position() + (fork.isExact() ? "" : " or later"))
                .as(name)
                .isEqualTo(expected);
    }

    private static Timeline timeline(String text) {
        return new Timeline(Integer.parseInt(text.substring(text.lastIndexOf(' ') + 1)));
    }

    private static TimelineHistory history(String text) {
        return TimelineFiles.parse(
                text.substring(0, text.lastIndexOf(' ') + 1).replace(':', '\t').replace(' ', '\n'));
    }
}
