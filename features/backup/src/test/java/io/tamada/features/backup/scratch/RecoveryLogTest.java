package io.tamada.features.backup.scratch;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.catalog.WalSegment;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RecoveryLogTest {

    private static final String PREFIX = "2027-01-31 14:30:00.000 GMT [42] ";
    private static final String ENDED =
            PREFIX + "FATAL:  recovery ended before configured recovery target was reached";

    private static WalSegment segment(int number) {
        return new WalSegment(1, number, WalSegment.DEFAULT_SIZE);
    }

    private static String restored(int number) {
        return PREFIX + "LOG:  restored log file \"" + segment(number) + "\" from archive";
    }

    private static String absent(int number) {
        return RecoveryLog.ABSENT + segment(number);
    }

    /// The archive ends with segment 5.
    static Stream<Arguments> logs() {
        return Stream.of(
                Arguments.of(
                        List.of(restored(5), absent(6), ENDED), true, "has no commit after it"),
                Arguments.of(
                        List.of(restored(3), absent(4), ENDED), false, segment(4) + " is missing"),
                Arguments.of(
                        List.of(restored(4), absent(5), restored(4)),
                        false,
                        segment(5) + " is missing"),
                Arguments.of(
                        List.of(RecoveryLog.ABSENT + "00000002.history", absent(5), restored(5)),
                        false,
                        "in the WAL segment " + segment(5)),
                Arguments.of(
                        List.of(
                                "ERROR: [029]: zst error",
                                "       HINT: none",
                                RecoveryLog.UNREADABLE + segment(4),
                                PREFIX + "FATAL:  could not restore file"),
                        false,
                        segment(4)
                                + " is damaged or cannot be read from the repository: ERROR: [029]: zst error"),
                Arguments.of(
                        List.of(
                                PREFIX
                                        + "FATAL:  could not create symbolic link \"pg_tblspc/16384\""),
                        false,
                        "A tablespace was created after the backup"),
                Arguments.of(
                        List.of(restored(3), PREFIX + "PANIC:  could not write to file"),
                        false,
                        "has stopped the recovery: could not write to file"),
                Arguments.of(List.of(), false, "before it replayed any WAL"));
    }

    @ParameterizedTest
    @MethodSource("logs")
    void explainsHowARecoveryHasEnded(List<String> lines, boolean hasReachedEnd, String cause) {
        RecoveryLog log = new RecoveryLog(segment(5));
        lines.forEach(log::add);

        assertThat(log.hasReachedEnd()).isEqualTo(hasReachedEnd);
        assertThat(log.cause(String::strip)).contains(cause);
    }
}
