package io.tamada.features.insights;

import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.dcs.codec.ConfigDifferences;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What a change of the dynamic configuration would do.
///
/// @param errors why `PATCH /config` would refuse the change; empty if the change is valid.
/// @param warnings problems that do not prevent the change, such as an unknown key.
record ConfigPreview(List<SettingDifference> changes, List<String> errors, List<String> warnings) {

    private static final String PARAMETERS = "postgresql.parameters.";

    /// A setting that would change.
    ///
    /// @param from the current value; absent if the setting is added.
    /// @param to the new value; absent if the setting is removed.
    /// @param needsRestart whether this is a parameter that PostgreSQL reads only when it starts.
    record SettingDifference(
            String key,
            @Schema(ref = "SettingValue") @Nullable Object from,
            @Schema(ref = "SettingValue") @Nullable Object to,
            boolean needsRestart) {}

    /// @param needsRestart tests the lowercase name of a PostgreSQL parameter.
    static List<SettingDifference> differences(
            JsonNode before, JsonNode after, Predicate<String> needsRestart) {
        List<SettingDifference> found = new ArrayList<>();
        ConfigDifferences.forEach(
                before,
                after,
                (key, from, to) ->
                        found.add(
                                new SettingDifference(
                                        key,
                                        from,
                                        to,
                                        key.startsWith(PARAMETERS)
                                                && needsRestart.test(
                                                        key.substring(PARAMETERS.length())
                                                                .toLowerCase(Locale.ROOT)))));
        return found;
    }
}
