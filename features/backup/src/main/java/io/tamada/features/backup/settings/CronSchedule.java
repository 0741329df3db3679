package io.tamada.features.backup.settings;

import io.micronaut.scheduling.cron.CronExpression;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/// A schedule in the five fields of a crontab: minute, hour, day of month, month and day of week.
public final class CronSchedule {

    public static final String OFF = "off";

    private CronSchedule() {}

    /// cron runs a job if either of the two fields for the day matches, and the library if both
    /// do. A schedule that restricts both is refused, so that it cannot be misunderstood.
    static boolean isValid(String text) {
        if (text.equalsIgnoreCase(OFF)) {
            return true;
        }
        String[] fields = text.split("\\s+", -1);
        if (text.length() > 200
                || fields.length != 5
                || !(fields[2].equals("*") || fields[4].equals("*"))) {
            return false;
        }
        try {
            return nextAfter(text, ZoneOffset.UTC, Instant.EPOCH) != null;
        } catch (IllegalArgumentException | DateTimeException _) {
            return false;
        }
    }

    /// Returns the first scheduled time after the given one, or null if the schedule is `off`.
    public static @Nullable Instant nextAfter(String schedule, ZoneId zone, Instant after) {
        return schedule.equalsIgnoreCase(OFF)
                ? null
                : CronExpression.create(String.join(" ", schedule.split("\\s+", -1)))
                        .nextTimeAfter(after.atZone(zone))
                        .toInstant();
    }
}
