package io.tamada.rest.control;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A timestamp in an unambiguous form: the year first, then the month, the day and a time of day.
/// This includes ISO 8601, with or without dashes and colons.
///
/// @param zone null if the text has no time zone.
public record TimestampParser(LocalDateTime time, @Nullable ZoneId zone) {

    private static final Pattern FORM =
            Pattern.compile(
                    "(?<year>\\d{4})(?:(?<dash>[-/.])(?<month>\\d{1,2})\\k<dash>(?<day>\\d{1,2})"
                            + "|(?<m>\\d{2})(?<d>\\d{2}))"
                            + "(?:(?:T|\\s+)(?:(?<hour>\\d{1,2}):(?<minute>\\d{2})"
                            + "(?::(?<second>\\d{2})(?:[.,](?<part>\\d{1,9}))?)?"
                            + "|(?<hh>\\d{2})(?<mm>\\d{2})(?<ss>\\d{2})?)"
                            + "\\s*(?<half>[AP]M)?\\s*(?<zone>[A-Z].*|[-+]\\d.*)?)?",
                    Pattern.CASE_INSENSITIVE);

    private static final Pattern OFFSET = Pattern.compile("([-+])(\\d{1,2})(?::?(\\d{2}))?");

    /// Returns null if the text is not a timestamp or is ambiguous.
    public static @Nullable TimestampParser parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return null;
        }
        try {
            String zone = parts.group("zone");
            return new TimestampParser(
                    LocalDateTime.of(date(parts), time(parts)), zone == null ? null : zone(zone));
        } catch (DateTimeException noSuchTime) {
            return null;
        }
    }

    /// @param absent the time zone that applies if the text has none.
    public OffsetDateTime in(ZoneId absent) {
        return time.atZone(zone == null ? absent : zone).toOffsetDateTime();
    }

    private static LocalDate date(Matcher parts) {
        return LocalDate.of(
                number(parts, "year"), number(parts, "month", "m"), number(parts, "day", "d"));
    }

    private static LocalTime time(Matcher parts) {
        int hour = number(parts, "hour", "hh");
        String half = parts.group("half");
        if (half != null) {
            if (hour < 1 || hour > 12) {
                throw new DateTimeException("invalid hour for a 12-hour clock");
            }
            hour = hour % 12 + (half.equalsIgnoreCase("PM") ? 12 : 0);
        }
        String part = parts.group("part");
        return LocalTime.of(
                hour,
                number(parts, "minute", "mm"),
                number(parts, "second", "ss"),
                part == null ? 0 : Integer.parseInt((part + "00000000").substring(0, 9)));
    }

    /// The first of the groups that is there; 0 when none is.
    private static int number(Matcher parts, String... groups) {
        for (String group : groups) {
            if (parts.group(group) != null) {
                return Integer.parseInt(parts.group(group));
            }
        }
        return 0;
    }

    /// An offset, or a name that means one zone: `CST` and `UTC+3` do not.
    private static ZoneId zone(String text) {
        Matcher offset = OFFSET.matcher(text);
        if (offset.matches()) {
            int sign = offset.group(1).equals("-") ? -1 : 1;
            int minutes = offset.group(3) == null ? 0 : Integer.parseInt(offset.group(3));
            return ZoneOffset.ofHoursMinutes(
                    sign * Integer.parseInt(offset.group(2)), sign * minutes);
        }
        return switch (text.toUpperCase(Locale.ROOT)) {
            case "Z", "UTC", "GMT" -> ZoneOffset.UTC;
            case String _ when text.matches("[A-Za-z]+(/[A-Za-z_-]+)*") -> ZoneId.of(text);
            default -> throw new DateTimeException("invalid time zone");
        };
    }
}
