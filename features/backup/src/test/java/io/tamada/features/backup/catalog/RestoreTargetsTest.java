package io.tamada.features.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RestoreTargetsTest {

    private static final Instant NOW = Instant.parse("2027-01-31T15:00:00Z");
    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-31 15:30",
                " 2027-01-31t15:30:00 ",
                "2027-01-31T14:30:00Z",
                "2027-01-31 14:30:00.000000+00",
                "2027-01-31 14:30 utc",
                "2027-01-31 9:30 America/New_York",
                "2027-01-31 20:00+0530",
                "30m ago",
                "30m-ago",
                "30 Minutes AGO",
                "29min 60s ago"
            })
    void readsTheSameTimeInEverySpelling(String text) {
        assertThat(RestoreTargets.parse(text, NOW, BERLIN))
                .isEqualTo(new RestoreTarget.AtTime(Instant.parse("2027-01-31T14:30:00Z")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ago",
                "30 ago",
                "3 months ago",
                "yesterday",
                "2027-01-31",
                "2027-02-30 10:00",
                "2027-01-31 14:30 Mars",
                "2027-10-31 02:30",
                "2027-03-28 02:30",
                "0/123456789"
            })
    void refusesWhatNamesNoSingleInstant(String text) {
        assertThat(RestoreTargets.parse(text, NOW, BERLIN)).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/3000a58", "latest", "20270131-020000f_20270201-020000d", "1h ago"})
    void theStoredFormIsAbsolute(String text) {
        RestoreTarget target = Objects.requireNonNull(RestoreTargets.parse(text, NOW, BERLIN));

        assertThat(RestoreTargets.parseAbsolute(target.text())).isEqualTo(target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1h ago", "now", "2027-01-31 15:30"})
    void aRelativeOrLocalTimeIsNotAbsolute(String text) {
        assertThat(RestoreTargets.parseAbsolute(text)).isNull();
    }
}
