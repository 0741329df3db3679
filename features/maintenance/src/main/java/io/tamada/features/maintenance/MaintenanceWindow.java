package io.tamada.features.maintenance;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.time.Durations;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.TimeZoneSetting;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAdjusters;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The weekly period in which a rolling restart may begin.
///
/// @param duration elapsed time, so a change of the clocks neither shortens nor extends it.
record MaintenanceWindow(DayOfWeek day, LocalTime time, Duration duration, ZoneId zone) {

    private static final Duration MIN_DURATION = Duration.ofMinutes(5);
    private static final Duration MAX_DURATION = Duration.ofDays(1);

    private static final SettingDefinition<String> DAY =
            SettingDefinition.cluster(
                            "tamada.maintenance.day",
                            SettingType.checkedText(
                                    "day of the week",
                                    "off, or a day of the week such as sunday",
                                    text -> text.equalsIgnoreCase("off") || parseDay(text) != null))
                    .withDefault("off")
                    .describedAs(
                            "Sets the day of the weekly maintenance window, such as `sunday`, or is `off`. In the window, a rolling restart is started for the servers that run binaries which a package update has replaced.");

    private static final SettingDefinition<String> TIME =
            SettingDefinition.cluster(
                            "tamada.maintenance.time",
                            SettingType.checkedText(
                                    "time of day",
                                    "a time of day such as \"03:00\" or \"22:30\", in quotes",
                                    text -> text.matches("([01]?\\d|2[0-3]):[0-5]\\d(:00)?")))
                    .withDefault("03:00")
                    .describedAs("Sets the time at which the maintenance window opens.");

    private static final SettingDefinition<String> DURATION =
            SettingDefinition.cluster(
                            "tamada.maintenance.duration",
                            SettingType.checkedText(
                                    "duration",
                                    "a time from 5min to 24h, such as 2h",
                                    MaintenanceWindow::isDuration))
                    .withDefault("2h")
                    .describedAs(
                            "Sets how long the maintenance window stays open, from `5min` to `24h`. A rolling restart that has begun is completed even after the window has closed.");

    private static final SettingDefinition<String> TIME_ZONE =
            SettingDefinition.cluster("tamada.maintenance.time_zone", TimeZoneSetting.TYPE)
                    .withDefault("UTC")
                    .describedAs(
                            "Sets the time zone of the maintenance window, such as `Europe/Berlin`.");

    static final List<SettingDefinition<?>> SETTINGS = List.of(DAY, TIME, DURATION, TIME_ZONE);

    /// Returns null if the window is off.
    static @Nullable MaintenanceWindow of(ClusterConfig config) {
        SettingValues values = ClusterConfigCodec.values(config);
        DayOfWeek day = parseDay(values.get(DAY));
        return day == null
                ? null
                : new MaintenanceWindow(
                        day,
                        LocalTime.parse(
                                values.get(TIME),
                                DateTimeFormatter.ofPattern("H:mm[:ss]", Locale.ROOT)),
                        Objects.requireNonNull(Durations.parse(values.get(DURATION))),
                        Objects.requireNonNull(TimeZoneSetting.parse(values.get(TIME_ZONE))));
    }

    /// Returns the start of the window that is open now, or else of the next one. A time that the
    /// clocks skip is moved forward by the gap, and one that occurs twice means the first.
    Instant start(Instant now) {
        LocalDate date = LocalDate.ofInstant(now, zone).with(TemporalAdjusters.previous(day));
        while (!now.isBefore(startOn(date).plus(duration))) {
            date = date.plusWeeks(1);
        }
        return startOn(date);
    }

    boolean isOpen(Instant now) {
        return !now.isBefore(start(now));
    }

    private Instant startOn(LocalDate date) {
        return ZonedDateTime.of(date, time, zone).toInstant();
    }

    /// Accepts the English name, or at least its first three letters.
    private static @Nullable DayOfWeek parseDay(String text) {
        return Stream.of(DayOfWeek.values())
                .filter(day ->
                        text.length() >= 3 && day.name().startsWith(text.toUpperCase(Locale.ROOT)))
                .findFirst()
                .orElse(null);
    }

    private static boolean isDuration(String text) {
        Duration time = Durations.parse(text);
        return time != null
                && time.compareTo(MIN_DURATION) >= 0
                && time.compareTo(MAX_DURATION) <= 0;
    }
}
