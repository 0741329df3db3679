package io.tamada.features.backup.settings;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A schedule in the five fields of a crontab: minute, hour, day of month, month and day of week.
///
/// Micronaut's `CronExpression` is not used, because it silently reads some crontabs differently,
/// for example the days `0-2`, or a schedule that restricts both fields for the day.
public final class CronSchedule {

    public static final String OFF = "off";

    private static final int MAX_LENGTH = 200;

    /// February 29 can be eight years away.
    private static final int MAX_DAYS = 8 * 366;

    private static final Pattern ITEM =
            Pattern.compile("(\\*|\\w{1,3})(?:-(\\w{1,3}))?(?:/([1-9]\\d?))?");
    private static final List<String> DAYS =
            List.of("sun", "mon", "tue", "wed", "thu", "fri", "sat");
    private static final List<String> MONTHS =
            List.of(
                    "", "jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov",
                    "dec");

    private CronSchedule() {}

    static boolean isValid(String text) {
        return text.equalsIgnoreCase(OFF) || nextAfter(text, ZoneOffset.UTC, Instant.EPOCH) != null;
    }

    /// Returns the first scheduled time after the given one, or null if the schedule is `off` or
    /// invalid. A time that the clocks skip is moved forward, and one that they repeat counts once.
    public static @Nullable Instant nextAfter(String schedule, ZoneId zone, Instant after) {
        String[] fields = schedule.toLowerCase(Locale.ROOT).split("\\s+", -1);
        if (schedule.length() > MAX_LENGTH || fields.length != 5) {
            return null;
        }
        BitSet minutes = field(fields[0], 0, 59, List.of());
        BitSet hours = field(fields[1], 0, 23, List.of());
        BitSet dates = field(fields[2], 1, 31, List.of());
        BitSet months = field(fields[3], 1, 12, MONTHS);
        BitSet weekdays = field(fields[4], 0, 7, DAYS);
        if (Stream.of(minutes, hours, dates, months, weekdays).anyMatch(BitSet::isEmpty)) {
            return null;
        }
        // As in cron, it is enough if one field for the day matches when both are restricted.
        boolean needsBoth = fields[2].startsWith("*") || fields[4].startsWith("*");
        LocalDate day = LocalDate.ofInstant(after, zone);
        for (int i = 0; i <= MAX_DAYS; i++, day = day.plusDays(1)) {
            int weekday = day.getDayOfWeek().getValue();
            boolean isWeekday = weekdays.get(weekday) || weekdays.get(weekday % 7);
            boolean isDate = dates.get(day.getDayOfMonth());
            if (!months.get(day.getMonthValue())
                    || !(needsBoth ? isDate && isWeekday : isDate || isWeekday)) {
                continue;
            }
            for (int hour : hours.stream().toArray()) {
                for (int minute : minutes.stream().toArray()) {
                    Instant time = day.atTime(hour, minute).atZone(zone).toInstant();
                    if (time.isAfter(after)) {
                        return time;
                    }
                }
            }
        }
        return null;
    }

    /// Returns the values that the field selects, or an empty set if the field is invalid.
    private static BitSet field(String text, int minimum, int maximum, List<String> names) {
        BitSet values = new BitSet();
        for (String part : text.split(",", -1)) {
            Matcher item = ITEM.matcher(part);
            if (!item.matches()) {
                return new BitSet();
            }
            boolean isAll = item.group(1).equals("*");
            int first = isAll ? minimum : number(item.group(1), names);
            int last = isAll || item.group(3) != null ? maximum : first;
            if (item.group(2) != null) {
                last = isAll ? -1 : number(item.group(2), names);
            }
            if (first < minimum || last > maximum || first > last) {
                return new BitSet();
            }
            int step = item.group(3) == null ? 1 : Integer.parseInt(item.group(3));
            for (int value = first; value <= last; value += step) {
                values.set(value);
            }
        }
        return values;
    }

    private static int number(String text, List<String> names) {
        return text.matches("\\d+") ? Integer.parseInt(text) : names.indexOf(text);
    }
}
