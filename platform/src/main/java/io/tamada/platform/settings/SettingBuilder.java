package io.tamada.platform.settings;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects the optional properties of a [SettingDefinition]. The description comes last, so that
/// no setting can be declared without one.
public final class SettingBuilder<T> {

    private final SettingScope scope;
    private final String key;
    private final SettingType<T> type;
    private final Consumer<SettingDefinition<T>> onCompletion;
    private @Nullable T defaultValue;
    private @Nullable String defaultText;
    private SettingEffect effect = SettingEffect.RELOAD;
    private List<String> variables = List.of();
    private boolean isProtected;
    private boolean isSecret;

    SettingBuilder(
            SettingScope scope,
            String key,
            SettingType<T> type,
            Consumer<SettingDefinition<T>> onCompletion) {
        this.scope = scope;
        this.key = key;
        this.type = type;
        this.onCompletion = onCompletion;
    }

    public SettingBuilder<T> withDefault(T value) {
        defaultValue = value;
        return this;
    }

    /// Describes, for the reference page, a default that the code derives from something else.
    public SettingBuilder<T> withDerivedDefault(String markdown) {
        defaultText = markdown;
        return this;
    }

    /// Shows the setting as required on the reference page. Its reader must check that it is set,
    /// except for a feature's setting below a name that the user chooses.
    public SettingBuilder<T> required() {
        return withDerivedDefault(SettingDefinition.REQUIRED);
    }

    public SettingBuilder<T> takesEffect(SettingEffect when) {
        effect = when;
        return this;
    }

    /// A reload of the file does not change the value; the agent must be restarted.
    public SettingBuilder<T> needsRestart() {
        return takesEffect(SettingEffect.RESTART);
    }

    /// Names the environment variable that overrides this node setting, and then its older names,
    /// whose values are always read as plain text.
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
        SettingDefinition<T> setting =
                new SettingDefinition<>(
                        scope,
                        key,
                        type,
                        defaultValue,
                        defaultText,
                        effect,
                        variables,
                        isProtected,
                        isSecret,
                        description.strip().replace('\n', ' '));
        onCompletion.accept(setting);
        return setting;
    }
}
