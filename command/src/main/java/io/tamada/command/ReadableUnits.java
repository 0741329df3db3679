package io.tamada.command;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Formats sizes and lengths of time for people.
public final class ReadableUnits {

    private static final List<String> SIZES = List.of("B", "kB", "MB", "GB", "TB");

    private ReadableUnits() {}

    /// Uses PostgreSQL's units, in which 1 kB is 1024 bytes.
    public static String bytes(long bytes) {
        double amount = (double) bytes;
        int unit = 0;
        while (amount >= 1024 && unit < SIZES.size() - 1) {
            amount /= 1024;
            unit++;
        }
        return String.format(
                Locale.ROOT,
                unit == 0 || amount >= 100 ? "%.0f %s" : "%.1f %s",
                amount,
                SIZES.get(unit));
    }

    /// Rounds down to the largest unit of which there are at least two.
    public static String duration(Duration time) {
        if (time.toDays() >= 2) {
            return time.toDays() + " days";
        } else if (time.toHours() >= 2) {
            return time.toHours() + " h";
        }
        return time.toMinutes() >= 2 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }
}
