package io.tamada.features.insights;

import io.tamada.core.cluster.ConfigChange;
import io.tamada.dcs.codec.ConfigHistory;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The last 50 changes of the dynamic configuration, newest first.
record ConfigChangeList(List<RecordedConfigChange> changes) {

    /// One change of the dynamic configuration.
    ///
    /// @param actor who made the change; `unknown` if it was made outside Tamada.
    /// @param via the command or the request, such as `PATCH /config`.
    record RecordedConfigChange(
            String time, String actor, String via, List<RecordedSettingChange> settings) {}

    /// A changed setting. Its values are JSON text, with masked secrets, shortened to 200
    /// characters.
    ///
    /// @param from absent if the setting was added.
    /// @param to absent if the setting was removed.
    record RecordedSettingChange(String key, @Nullable String from, @Nullable String to) {}

    static ConfigChangeList of(ConfigHistory history) {
        return new ConfigChangeList(
                history.changes().reversed().stream().map(ConfigChangeList::describe).toList());
    }

    private static RecordedConfigChange describe(ConfigChange change) {
        return new RecordedConfigChange(
                change.at(),
                change.by(),
                change.how(),
                change.settings().stream()
                        .map(one -> new RecordedSettingChange(one.path(), one.from(), one.to()))
                        .toList());
    }
}
