package io.tamada.command;

import io.tamada.rest.control.TimestampParser;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// Parses and formats the times of scheduled operations.
public final class TimeArgument {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSS");

    private TimeArgument() {}

    /// Converts the user's input to ISO 8601 with a UTC offset.
    ///
    /// @param zone the time zone for input that specifies none.
    /// @return null if the input means now.
    public static @Nullable String parse(@Nullable String text, ZoneId zone)
            throws DcsOptions.CommandException {
        if (text == null || text.isBlank() || text.strip().equals("now")) {
            return null;
        }
        // As in patronictl, a time without a date refers to today.
        String whole =
                text.strip().matches("\\d{1,2}:\\d{2}.*") ? LocalDate.now(zone) + " " + text : text;
        TimestampParser moment = TimestampParser.parse(whole);
        if (moment == null) {
            throw new DcsOptions.CommandException(
                    1,
                    ("Unable to parse scheduled timestamp (%s). It should be in an unambiguous"
                                    + " format, such as 2027-01-31 03:00 or 2027-01-31T03:00+01:00")
                            .formatted(text));
        }
        return written(moment.in(zone));
    }

    public static String written(OffsetDateTime time) {
        return DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ssxxx").format(time);
    }

    /// Truncates a timestamp to milliseconds. Any other text is returned unchanged.
    public static String shortened(String time) {
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                    OffsetDateTime.parse(time).truncatedTo(ChronoUnit.MILLIS));
        } catch (DateTimeException _) {
            return time;
        }
    }

    /// Whether one timestamp with an offset is before another; false if either cannot be parsed.
    public static boolean isBefore(String time, String other) {
        try {
            return OffsetDateTime.parse(time).isBefore(OffsetDateTime.parse(other));
        } catch (DateTimeException _) {
            return false;
        }
    }

    /// Returns the time that a prompt shows as an example.
    public static String inAnHour() {
        return LocalDateTime.now(ZoneId.systemDefault())
                .plusHours(1)
                .truncatedTo(ChronoUnit.MINUTES)
                .toString();
    }

    /// Returns the timestamp that starts an output line.
    public static String stamp() {
        return LocalDateTime.now(ZoneId.systemDefault()).format(STAMP);
    }
}
