package io.tamada.core.time;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lengths of time as people write them, in every place that takes one: `60`, `60s`, `1m`,
/// `1 min`, `1h30m`, `2d`. A number alone is in seconds, as in PostgreSQL's and Patroni's settings.
public final class Durations {

    private static final Pattern PART =
            Pattern.compile(
                    "\\G\\s*([0-9]{1,12}(?:\\.[0-9]{1,12})?(?:e[-+]?[0-9]{1,2})?)\\s*([a-z]*)");

    /// Nobody means more, and sums with it do not overflow.
    private static final long MAX_MICROS = Duration.ofDays(10_000).toMillis() * 1_000;

    private static final long SECOND = 1_000_000;

    private Durations() {}

    /// Null when the text is none.
    public static @Nullable Duration parse(String text) {
        String small = text.strip().toLowerCase(Locale.ROOT);
        Matcher parts = PART.matcher(small);
        double micros = 0;
        long before = 0;
        int end = 0;
        while (end < small.length() && parts.find()) {
            String word = parts.group(2);
            long unit = word.isEmpty() ? SECOND : unit(word);
            boolean bare = word.isEmpty() && (before > 0 || parts.end() < small.length());
            // Of several parts each has a unit, smaller than the one before it.
            if (unit == 0 || bare || (before > 0 && unit >= before)) {
                return null;
            }
            micros += Double.parseDouble(parts.group(1)) * unit;
            before = unit;
            end = parts.end();
        }
        return before == 0 || end < small.length() || micros > MAX_MICROS
                ? null
                : Duration.of(Math.round(micros), ChronoUnit.MICROS);
    }

    /// Its length in microseconds; 0 when there is no such unit.
    private static long unit(String word) {
        return switch (word) {
            case "us" -> 1;
            case "ms" -> 1_000;
            case "s", "sec", "secs", "second", "seconds" -> SECOND;
            case "m", "min", "mins", "minute", "minutes" -> 60 * SECOND;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600 * SECOND;
            case "d", "day", "days" -> 86_400 * SECOND;
            default -> 0;
        };
    }
}
