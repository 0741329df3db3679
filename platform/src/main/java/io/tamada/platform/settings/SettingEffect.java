package io.tamada.platform.settings;

/// When a change of a setting takes effect.
public enum SettingEffect {
    /// When the agent reloads its file, or when it next reads the dynamic configuration.
    RELOAD,
    /// When the agent is restarted.
    RESTART,
    /// Never. The key is recognized only because Patroni has it.
    NONE
}
