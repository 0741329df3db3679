package io.tamada.platform.settings;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The declaration of one setting. A feature keeps its definitions in constants:
///
/// ```java
/// static final SettingDefinition<Duration> INTERVAL =
///         SettingDefinition.cluster("tamada.backup.interval", SettingType.DURATION)
///                 .withDefault(Duration.ofDays(1))
///                 .describedAs("Sets the time between two backups.");
/// ```
///
/// `AgentSettings.values()` returns the values of node settings, and
/// `ClusterConfigCodec.values(config)` returns those of cluster settings.
///
/// @param <T> the Java type of the value.
/// @param key the path from the top of the document, with dots. `*` stands for a name that the
///     user chooses. A feature may use it only for node settings, directly before the last part of
///     the key, and reads such settings with `NodeValues.entries`. They take effect on reload.
/// @param defaultValue the value if the setting is absent or invalid; null if there is none.
/// @param defaultText what the reference page shows if the default is not a fixed value.
/// @param variables the environment variables that override the file.
/// @param isProtected whether a change over REST requires a password or a client certificate.
/// @param isSecret whether messages and reports must omit the value.
/// @param description whole sentences in Markdown, for the reference page.
public record SettingDefinition<T>(
        SettingScope scope,
        String key,
        SettingType<T> type,
        @Nullable T defaultValue,
        @Nullable String defaultText,
        SettingEffect effect,
        List<String> variables,
        boolean isProtected,
        boolean isSecret,
        String description) {

    static final String REQUIRED = "required";

    /// The description of every older name begins with these words.
    static final String OLDER_NAME = "This is an older name of `";

    public SettingDefinition {
        variables = List.copyOf(variables);
        if (scope == SettingScope.CLUSTER && isSecret) {
            throw new IllegalArgumentException(
                    key
                            + " is secret, so it must be a node setting: every member, including"
                            + " one that runs Patroni, serves the dynamic configuration to anyone");
        }
        if (isSecret
                && !(type instanceof SettingType.TextType
                        || type instanceof SettingType.CheckedTextType)) {
            throw new IllegalArgumentException(
                    key + " is secret, so its type must be TEXT or checkedText");
        }
        if (scope == SettingScope.CLUSTER && !variables.isEmpty()) {
            throw new IllegalArgumentException(
                    key + " is a cluster setting, so it cannot have an environment variable");
        }
    }

    /// Begins the declaration of a setting in a node's configuration file.
    public static <T> SettingBuilder<T> node(String key, SettingType<T> type) {
        return new SettingBuilder<>(SettingScope.NODE, key, type, _ -> {});
    }

    /// Begins the declaration of a setting in the dynamic configuration.
    public static <T> SettingBuilder<T> cluster(String key, SettingType<T> type) {
        return new SettingBuilder<>(SettingScope.CLUSTER, key, type, _ -> {});
    }

    public boolean isRequired() {
        return REQUIRED.equals(defaultText);
    }

    public boolean isOlderName() {
        return description.startsWith(OLDER_NAME);
    }

    /// Returns the last part of the key.
    public String name() {
        return key.substring(key.lastIndexOf('.') + 1);
    }

    /// Returns the key without its last part; it is empty at the top of the document.
    public String section() {
        return key.substring(0, Math.max(0, key.lastIndexOf('.')));
    }

    /// Returns the value that was read, or the default if that is null.
    public T orDefault(@Nullable T value) {
        return value == null ? requireDefault() : value;
    }

    /// Returns the default of a setting that has one.
    public T requireDefault() {
        if (defaultValue == null) {
            throw new IllegalStateException(key + " has no default; read it with find()");
        }
        return defaultValue;
    }

    /// Returns the definition of an older name that Patroni still accepts for this setting.
    public SettingDefinition<T> underOlderName(String olderName) {
        return new SettingDefinition<>(
                scope,
                SettingsSchema.key(section(), olderName),
                type,
                defaultValue,
                defaultText,
                effect,
                List.of(),
                isProtected,
                isSecret,
                OLDER_NAME + key + "`. It is used only if that setting is absent.");
    }

    /// Returns the definition with which a node's file overrides this cluster setting.
    public SettingDefinition<T> inNodeFile() {
        // A mapping whose name the user chooses is overridden as a whole, not key by key.
        boolean isInherited = !key.contains(SettingsSchema.ANY_NAME);
        return new SettingDefinition<>(
                SettingScope.NODE,
                key,
                type,
                isInherited ? null : defaultValue,
                isInherited ? "from the dynamic configuration" : defaultText,
                effect,
                variables,
                false,
                isSecret,
                description);
    }
}
