package io.tamada.platform.settings;

/// When a change of a setting takes effect.
public enum SettingEffect {
    /// When the agent reloads its file, or when it next reads the dynamic configuration.
    RELOAD,
    /// When the agent is restarted.
    RESTART,
    /// When a new cluster is bootstrapped.
    BOOTSTRAP,
    /// When a command of `tamada` next runs. The agent does not use the setting.
    COMMAND,
    /// Never. The key is recognized only because Patroni has it.
    NONE
}
