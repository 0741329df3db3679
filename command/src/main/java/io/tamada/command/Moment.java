package io.tamada.command;

import io.tamada.rest.control.MomentText;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// When something is to happen, as people write it.
public final class Moment {

    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSS");

    private Moment() {}

    /// In ISO 8601 with a zone.
    ///
    /// @param zone of a time that names none.
    /// @return null for now.
    public static @Nullable String parse(@Nullable String text, ZoneId zone)
            throws StoreOptions.Failure {
        if (text == null || text.isBlank() || text.strip().equals("now")) {
            return null;
        }
        // A time of the day alone is of today, as to patronictl.
        String whole =
                text.strip().matches("\\d{1,2}:\\d{2}.*") ? LocalDate.now(zone) + " " + text : text;
        MomentText moment = MomentText.parse(whole);
        if (moment == null) {
            throw new StoreOptions.Failure(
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

    /// To the millisecond; what is no time stays as it is.
    public static String shortened(String time) {
        try {
            return DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(
                    OffsetDateTime.parse(time).truncatedTo(ChronoUnit.MILLIS));
        } catch (DateTimeException _) {
            return time;
        }
    }

    /// Whether one time with a zone is before another; false when either is no time.
    public static boolean isBefore(String time, String other) {
        try {
            return OffsetDateTime.parse(time).isBefore(OffsetDateTime.parse(other));
        } catch (DateTimeException _) {
            return false;
        }
    }

    /// What a question shows as an example.
    public static String inAnHour() {
        return LocalDateTime.now(ZoneId.systemDefault())
                .plusHours(1)
                .truncatedTo(ChronoUnit.MINUTES)
                .toString();
    }

    /// The time in front of a line.
    public static String stamp() {
        return LocalDateTime.now(ZoneId.systemDefault()).format(STAMP);
    }
}
