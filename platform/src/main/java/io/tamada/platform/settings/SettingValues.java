package io.tamada.platform.settings;

import org.jspecify.annotations.Nullable;

/// The typed values of the settings in one document: a node's file or the dynamic configuration.
public interface SettingValues {

    /// Returns the configured value, or null if the setting is absent or invalid.
    <T> @Nullable T find(SettingDefinition<T> setting);

    /// Returns the configured value, or the default if the setting is absent or invalid. Use
    /// [#find] for a setting that has no default.
    default <T> T get(SettingDefinition<T> setting) {
        return setting.orDefault(find(setting));
    }
}
