package io.tamada.platform.settings;

import java.time.DateTimeException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// The type of a setting that names a time zone, in either case.
public final class TimeZoneSetting {

    public static final SettingType<String> TYPE =
            SettingType.checkedText(
                    "time zone",
                    "a time zone such as UTC or Europe/Berlin",
                    name -> parse(name) != null);

    private TimeZoneSetting() {}

    /// Returns null if there is no such zone.
    public static @Nullable ZoneId parse(String name) {
        try {
            return ZoneId.of(name);
        } catch (DateTimeException _) {
            return ZoneId.getAvailableZoneIds().stream()
                    .filter(name::equalsIgnoreCase)
                    .findFirst()
                    .map(ZoneId::of)
                    .orElse(null);
        }
    }
}
