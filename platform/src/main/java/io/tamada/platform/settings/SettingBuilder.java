package io.tamada.platform.settings;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collects the optional properties of a [SettingDefinition]. The description comes last, so that
/// no setting can be declared without one.
public final class SettingBuilder<T> {

    private final SettingScope scope;
    private final String key;
    private final SettingType<T> type;
    private @Nullable T defaultValue;
    private SettingEffect effect = SettingEffect.RELOAD;
    private List<String> variables = List.of();
    private boolean isProtected;
    private boolean isSecret;

    SettingBuilder(SettingScope scope, String key, SettingType<T> type) {
        this.scope = scope;
        this.key = key;
        this.type = type;
    }

    public SettingBuilder<T> withDefault(T value) {
        defaultValue = value;
        return this;
    }

    /// A reload of the file does not change the value; the agent must be restarted.
    public SettingBuilder<T> needsRestart() {
        effect = SettingEffect.RESTART;
        return this;
    }

    /// Names the environment variable that overrides this node setting, and then its older names.
    public SettingBuilder<T> variable(String... names) {
        variables = List.of(names);
        return this;
    }

    /// A change of this cluster setting over REST requires a password or a client certificate. Use
    /// this for every setting that runs a command or SQL, or that says where data goes.
    public SettingBuilder<T> protect() {
        isProtected = true;
        return this;
    }

    /// The value of this node setting is never shown. A cluster setting cannot be secret, because
    /// `GET /config` needs no credentials.
    public SettingBuilder<T> secret() {
        isSecret = true;
        return this;
    }

    /// Completes the declaration.
    ///
    /// @param description whole sentences in Markdown that stand alone.
    public SettingDefinition<T> describedAs(String description) {
        return new SettingDefinition<>(
                scope,
                key,
                type,
                defaultValue,
                effect,
                variables,
                isProtected,
                isSecret,
                description);
    }
}
