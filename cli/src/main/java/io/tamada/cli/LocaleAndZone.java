package io.tamada.cli;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.zone.ZoneRules;
import java.util.Locale;
import java.util.TimeZone;
import java.util.function.Predicate;

/// Makes the process independent of the user's locale and time zone name. Files, commands and SQL
/// must use ASCII digits in every language, and every server must know the time zone.
final class LocaleAndZone {

    private static final Path ZONES = Path.of("/usr/share/zoneinfo");

    private LocaleAndZone() {}

    /// This must run before any other class is loaded.
    static void settle() {
        Locale.setDefault(Locale.ROOT);
        String name = TimeZone.getDefault().getID();
        String known = knownZone(name, zone -> Files.exists(ZONES.resolve(zone)));
        if (!known.equals(name)) {
            TimeZone.setDefault(TimeZone.getTimeZone(known));
        }
    }

    /// The JDBC driver sends the name of the time zone to the server, which rejects the connection
    /// if it does not know the name. Java has all the old names (`Asia/Calcutta`), but Debian has
    /// only the new ones (`Asia/Kolkata`) unless tzdata-legacy is installed.
    ///
    /// @return the name itself or, if it is unknown, a known name of a zone with the same rules.
    static String knownZone(String name, Predicate<String> isKnown) {
        if (isKnown.test(name)) {
            return name;
        }
        ZoneRules rules = TimeZone.getTimeZone(name).toZoneId().getRules();
        return ZoneId.getAvailableZoneIds().stream()
                .filter(other -> isKnown.test(other) && ZoneId.of(other).getRules().equals(rules))
                .min(String::compareTo)
                .orElse(name);
    }
}
