package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses the targets that users type, and formats times for them.
public final class RestoreTargets {

    public static final String EXPECTED =
            "a time such as \"2027-01-31 14:30\" or \"30m ago\", an LSN such as 0/3000158, the label of a backup, or latest";

    private static final int MAX_LENGTH = 100;
    private static final Pattern LSN = Pattern.compile("\\p{XDigit}{1,8}/\\p{XDigit}{1,8}");
    private static final Pattern LABEL = Pattern.compile("\\d{8}-\\d{6}F(_\\d{8}-\\d{6}[DI])?");
    private static final Pattern AGO = Pattern.compile("(.+?)[ -]*AGO");
    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,6}) *([A-Z]+) *");
    private static final Pattern TIME =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d)[T ]+(\\d\\d?:\\d\\d(?::\\d\\d(?:\\.\\d{1,9})?)?) *(\\S*)",
                    Pattern.CASE_INSENSITIVE);
    private static final DateTimeFormatter SHOWN =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ssxxx", Locale.ROOT);

    private RestoreTargets() {}

    /// Returns null if the text is not a target. A local time that the zone skips or repeats when
    /// its clocks change is not a target, because it does not name one instant.
    ///
    /// @param zone the time zone of a time that has no offset.
    public static @Nullable RestoreTarget parse(String input, Instant now, ZoneId zone) {
        String text = input.strip();
        String upper = text.toUpperCase(Locale.ROOT);
        if (text.length() > MAX_LENGTH) {
            return null;
        }
        if (upper.equals("LATEST")) {
            return new RestoreTarget.Latest();
        }
        if (upper.equals("NOW")) {
            return new RestoreTarget.AtTime(now);
        }
        if (LSN.matcher(upper).matches()) {
            return new RestoreTarget.AtLsn(Lsn.parse(upper));
        }
        if (isLabel(upper)) {
            return new RestoreTarget.AtBackup(upper);
        }
        Matcher ago = AGO.matcher(upper);
        Instant time = ago.matches() ? before(now, ago.group(1)) : timestamp(text, zone);
        return time == null ? null : new RestoreTarget.AtTime(time);
    }

    /// Parses the result of [RestoreTarget#text]. Returns null for text that depends on the
    /// current time or on a time zone.
    public static @Nullable RestoreTarget parseAbsolute(String text) {
        RestoreTarget target = parse(text, Instant.EPOCH, ZoneOffset.UTC);
        return target != null
                        && target.equals(parse(text, Instant.ofEpochSecond(1), ZoneOffset.MAX))
                ? target
                : null;
    }

    public static boolean isLabel(String text) {
        return LABEL.matcher(text).matches();
    }

    /// Formats a time in the zone of this process, in a form that [#parse] accepts.
    public static String shown(Instant time) {
        return SHOWN.format(time.atZone(ZoneId.systemDefault()));
    }

    private static @Nullable Instant before(Instant now, String amounts) {
        Matcher amount = AMOUNT.matcher(amounts);
        Instant time = now;
        for (int at = 0; at < amounts.length(); at = amount.end()) {
            ChronoUnit unit =
                    amount.region(at, amounts.length()).lookingAt() ? unit(amount.group(2)) : null;
            if (unit == null) {
                return null;
            }
            time = time.minus(Long.parseLong(amount.group(1)), unit);
        }
        return time;
    }

    private static @Nullable ChronoUnit unit(String name) {
        return switch (name) {
            case "S", "SEC", "SECS", "SECOND", "SECONDS" -> ChronoUnit.SECONDS;
            case "M", "MIN", "MINS", "MINUTE", "MINUTES" -> ChronoUnit.MINUTES;
            case "H", "HOUR", "HOURS" -> ChronoUnit.HOURS;
            case "D", "DAY", "DAYS" -> ChronoUnit.DAYS;
            default -> null;
        };
    }

    private static @Nullable Instant timestamp(String text, ZoneId usualZone) {
        Matcher time = TIME.matcher(text);
        if (!time.matches()) {
            return null;
        }
        try {
            String clock = time.group(2).indexOf(':') == 1 ? "0" + time.group(2) : time.group(2);
            LocalDateTime local = LocalDateTime.parse(time.group(1) + "T" + clock);
            String name = time.group(3);
            ZoneId zone =
                    name.isEmpty()
                            ? usualZone
                            : ZoneId.of(name.contains("/") ? name : name.toUpperCase(Locale.ROOT));
            List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
            return offsets.size() == 1 ? local.toInstant(offsets.getFirst()) : null;
        } catch (DateTimeException _) {
            return null;
        }
    }
}
