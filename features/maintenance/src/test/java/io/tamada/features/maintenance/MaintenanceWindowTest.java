package io.tamada.features.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MaintenanceWindowTest {

    @Test
    void isOffByDefault() {
        assertThat(MaintenanceWindow.of(ClusterConfig.DEFAULTS)).isNull();
    }

    /// In Berlin, 02:30 is skipped on March 28, 2027, and occurs twice on October 31.
    @ParameterizedTest
    @CsvSource({
        "02:30, 2027-01-03T01:29:59Z, 2027-01-03T01:30:00Z, false",
        "02:30, 2027-01-03T01:30:00Z, 2027-01-03T01:30:00Z, true",
        "02:30, 2027-01-03T02:30:00Z, 2027-01-10T01:30:00Z, false",
        "23:30, 2027-01-03T23:15:00Z, 2027-01-03T22:30:00Z, true",
        "02:30, 2027-03-28T02:29:00Z, 2027-03-28T01:30:00Z, true",
        "02:30, 2027-10-31T00:45:00Z, 2027-10-31T00:30:00Z, true",
        "02:30, 2027-10-31T01:45:00Z, 2027-11-07T01:30:00Z, false"
    })
    void opensOnceEachWeek(LocalTime time, Instant now, Instant start, boolean isOpen) {
        var window =
                new MaintenanceWindow(
                        DayOfWeek.SUNDAY, time, Duration.ofHours(1), ZoneId.of("Europe/Berlin"));

        assertThat(window.start(now)).isEqualTo(start);
        assertThat(window.isOpen(now)).isEqualTo(isOpen);
    }
}
