package io.tamada.features.backup.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.WalSegment;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RebuildLogTest {

    /// The last archived segment is 000000020000000000000005.
    private static final Lsn END = Lsn.parse("0/6000000");

    private static final String START =
            """
            not in the archive: 000000020000000000000004
            LOG:  restored log file "000000010000000000000004" from archive
            LOG:  restored log file "000000020000000000000005" from archive
            """;

    private static final String PROMOTION =
            """
            LOG:  last completed transaction was at log time 2027-01-31 14:29:59.25+00
            not in the archive: 00000003.history
            LOG:  selected new timeline ID: 3
            """;

    private static RebuildLog parse(String log) {
        return RebuildLog.parse(log.lines(), WalSegment.DEFAULT_SIZE);
    }

    @Test
    void aRecoveryThatAsksForTheNextSegmentIsComplete() {
        RebuildLog log =
                parse(START + "not in the archive: 000000020000000000000006\n" + PROMOTION);

        assertThat(log.hasReached(END)).isTrue();
        assertThat(log.newTimeline()).isEqualTo(3);
        assertThat(log.lastCommit()).isEqualTo(Instant.parse("2027-01-31T14:29:59.25Z"));
        assertThat(log.problems()).isEmpty();
    }

    @Test
    void aPromotionAtADamagedRecordInTheLastSegmentIsNotComplete() {
        String damage = "LOG:  incorrect resource manager data checksum in record at 0/5000A28\n";
        RebuildLog log = parse(START + damage + PROMOTION);

        assertThat(log.hasReached(END)).isFalse();
        assertThat(log.lastRestored()).isEqualTo("000000020000000000000005");
        assertThat(log.problems()).singleElement().asString().contains("0/5000A28");
    }

    @Test
    void aPromotionAtAMissingSegmentIsNotComplete() {
        assertThat(
                        parse("not in the archive: 000000020000000000000005\n" + PROMOTION)
                                .hasReached(END))
                .isFalse();
    }

    @Test
    void aContinuedRecoveryKeepsWhatTheFirstOneHasFound() {
        RebuildLog first =
                parse(
                        """
                        LOG:  last completed transaction was at log time 2027-01-31 14:00:00+00
                        FATAL:  recovery ended before configured recovery target was reached
                        """);
        RebuildLog both = parse("LOG:  selected new timeline ID: 2").after(first);

        assertThat(first.newTimeline()).isZero();
        assertThat(both.missedTarget()).isTrue();
        assertThat(both.lastCommit()).isEqualTo(Instant.parse("2027-01-31T14:00:00Z"));
        assertThat(both.newTimeline()).isEqualTo(2);
    }
}
