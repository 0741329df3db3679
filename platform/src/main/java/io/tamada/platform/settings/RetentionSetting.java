package io.tamada.platform.settings;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A cluster setting after whose period data is deleted. `7` means seconds and `3M` minutes, so a
/// period below one hour takes effect only if a second setting repeats it.
///
/// @param period the setting itself. Its feature must also declare the [#confirmation].
public record RetentionSetting(SettingDefinition<Duration> period) {

    private static final String SUFFIX = "_confirmed";
    private static final Duration MIN_UNCONFIRMED = Duration.ofHours(1);
    private static final Pattern AMBIGUOUS = Pattern.compile("(?is).*\\d\\s*(m|ms)?\\s*");

    /// Returns the retention periods that the installed features declare.
    @SuppressWarnings("unchecked") // Only a duration has a confirmation.
    public static List<RetentionSetting> installed() {
        SettingsSchema schema = SettingsSchema.ofFeatures(SettingScope.CLUSTER);
        return schema.settings().stream()
                .filter(setting -> schema.setting(setting.key() + SUFFIX) != null)
                .map(setting -> new RetentionSetting((SettingDefinition<Duration>) setting))
                .toList();
    }

    public SettingDefinition<Duration> confirmation() {
        return SettingDefinition.cluster(period.key() + SUFFIX, SettingType.POSITIVE_DURATION)
                .protect()
                .describedAs(
                        "Confirms a `%s` below one hour, which takes effect only if this setting has the same value. `tamada config edit` sets it for a value such as `90s` or `30min`."
                                .formatted(period.key()));
    }

    /// Returns why the period has no effect and what to do, or null if it is in effect.
    public @Nullable String problem(SettingValues values) {
        Duration time = values.get(period);
        return !needsConfirmation(time) || time.equals(values.find(confirmation()))
                ? null
                : "%s is read as %s, and deletes nothing, because a period below one hour must be confirmed. Set it in days, such as 7d or 90d, or confirm it with: tamada config edit -s %s=%s"
                        .formatted(
                                period.key(),
                                inWords(time),
                                confirmation().key(),
                                inWords(time).replace(" ", ""));
    }

    public static boolean needsConfirmation(Duration time) {
        return time.compareTo(MIN_UNCONFIRMED) < 0;
    }

    /// Whether the writer of this duration may have meant days or months.
    public static boolean isAmbiguous(String text) {
        return AMBIGUOUS.matcher(text).matches();
    }

    /// Returns a text such as `1 day 12 hours`.
    public static String inWords(Duration time) {
        List<String> parts = new ArrayList<>();
        add(parts, time.toDays(), "day");
        add(parts, time.toHoursPart(), "hour");
        add(parts, time.toMinutesPart(), "minute");
        add(parts, time.toSecondsPart(), "second");
        if (time.toMillisPart() > 0) {
            parts.add(time.toMillisPart() + " ms");
        }
        return parts.isEmpty() ? "0 seconds" : String.join(" ", parts);
    }

    private static void add(List<String> parts, long count, String unit) {
        if (count > 0) {
            parts.add(count + " " + unit + (count == 1 ? "" : "s"));
        }
    }
}
