package io.tamada.postgres.files;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalSegmentsTest {

    /// Timeline 2 was skipped, and timeline 3 ends at the boundary of a segment.
    private static final String HISTORY = "1\t0/50000A0\t\n2\t0/50000A0\t\n3\t1/8000000\t\n";

    @ParameterizedTest
    @CsvSource({
        "16, 0/4000000, 000000010000000000000004",
        "16, 0/5000000, 000000030000000000000005",
        "16, 1/7000000, 000000030000000100000007",
        "16, 1/8000000, 000000040000000100000008",
        "64, 0/4000000, 000000030000000000000001",
        "64, 1/FC000000, 00000004000000010000003F"
    })
    void aSegmentBelongsToTheLastTimelineThatBeginsInOrBeforeIt(
            long megabytes, String start, String name) {
        var segments =
                new WalSegments(new Timeline(4), TimelineFiles.parse(HISTORY), megabytes << 20);
        assertThat(segments.nameOf(Lsn.parse(start))).isEqualTo(name);
        assertThat(segments.startOf(name)).isEqualTo(Lsn.parse(start));
    }

    @Test
    void theLastSegmentsBelongToTheCurrentTimelineEvenAfterASkippedOne() {
        var segments =
                new WalSegments(new Timeline(3), TimelineFiles.parse("1\t0/50000A0\t\n"), 16 << 20);
        assertThat(segments.nameOf(Lsn.parse("0/6000000"))).isEqualTo("000000030000000000000006");
    }
}
