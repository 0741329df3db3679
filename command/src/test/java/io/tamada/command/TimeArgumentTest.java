package io.tamada.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.LocalDate;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TimeArgumentTest {

    private static final ZoneId ZONE = ZoneId.of("+02:00");

    private static @Nullable String parse(@Nullable String text)
            throws DcsOptions.CommandException {
        return TimeArgument.parse(text, ZONE);
    }

    @Test
    void nowIsNoTime() throws Exception {
        assertThat(parse("now")).isNull();
        assertThat(parse("")).isNull();
        assertThat(parse(null)).isNull();
    }

    @Test
    void aTimeWithoutAZoneIsOfThisMachine() throws Exception {
        assertThat(parse("2030-01-02T03:04")).isEqualTo("2030-01-02T03:04:00+02:00");
        assertThat(parse("2030-01-02 03:04:05")).isEqualTo("2030-01-02T03:04:05+02:00");
    }

    @Test
    void aZoneMayBeWrittenInEachOfItsForms() throws Exception {
        for (String zone : new String[] {"-03:00", "-0300", "-03", "-3", " -03:00"}) {
            assertThat(parse("2030-01-02T03:04:05" + zone)).isEqualTo("2030-01-02T03:04:05-03:00");
        }
        assertThat(parse("2030-01-02T03:04Z")).isEqualTo("2030-01-02T03:04:00+00:00");
    }

    @ParameterizedTest
    @CsvSource({
        "2030-01-05 03:00 UTC, 2030-01-05T03:00:00+00:00",
        "2030-01-05 3:00, 2030-01-05T03:00:00+02:00",
        "2030-1-5 3:00 pm, 2030-01-05T15:00:00+02:00",
        "20300105T030000Z, 2030-01-05T03:00:00+00:00",
        "20300105 0300, 2030-01-05T03:00:00+02:00",
        "2030/01/05 03:00 +1, 2030-01-05T03:00:00+01:00",
        "2030-07-05 03:00 Europe/Berlin, 2030-07-05T03:00:00+02:00",
        "2030-01-05T03:00:00.25+0530, 2030-01-05T03:00:00+05:30",
        "2030-01-05, 2030-01-05T00:00:00+02:00"
    })
    void aTimeIsReadAsPeopleAndProgramsWriteIt(String text, String expected) throws Exception {
        assertThat(parse(text)).isEqualTo(expected);
    }

    @Test
    void aTimeOfTheDayIsOfToday() throws Exception {
        assertThat(parse("23:59")).isEqualTo(LocalDate.now(ZONE) + "T23:59:00+02:00");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tomorrow",
                "05.01.2030 03:00",
                "01/05/2030 03:00",
                "2030-02-30 03:00",
                "2030-01-05 25:00",
                "2030-01-05 13:00 pm",
                "2030-01-05 03:00 CST",
                "2030-01-05 03:00 UTC+3",
                "2030-01-05-03"
            })
    void whatIsNoTimeOrCouldBeSeveralIsRefused(String text) {
        assertThatThrownBy(() -> parse(text))
                .hasMessageStartingWith("Unable to parse scheduled timestamp (" + text + ").");
    }
}
