package io.tamada.config;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.SettingsSchema;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The values that a node's file and environment give to the settings of features.
///
/// @param byKey contains only the settings that are configured. A section whose entries the user
///     names is a single value, which [#entries] returns.
public record NodeValues(Map<String, Object> byKey) implements SettingValues {

    private static final SettingsSchema FEATURES = SettingsSchema.ofFeatures(SettingScope.NODE);

    public NodeValues {
        byKey = Map.copyOf(byKey);
    }

    /// Reads and validates the settings of all features.
    static NodeValues read(Section tamada) {
        Map<String, Object> values = new HashMap<>();
        read(tamada, "tamada", values);
        return new NodeValues(values);
    }

    private static void read(Section section, String key, Map<String, Object> values) {
        for (String name : FEATURES.namesIn(key)) {
            SettingDefinition<?> setting = FEATURES.setting(key + "." + name);
            if (hasNamedEntries(key + "." + name)) {
                values.compute(
                        key + "." + name, (path, _) -> readEntries(section.section(name), path));
            } else if (setting == null) {
                Section inner = section.section(name);
                read(inner, key + "." + name, values);
                inner.warnAboutTheRest();
            } else {
                values.compute(setting.key(), (_, _) -> section.find(setting));
            }
        }
    }

    private static boolean hasNamedEntries(String section) {
        return !FEATURES.namesIn(section + "." + SettingsSchema.ANY_NAME).isEmpty();
    }

    /// Returns null if the section has no entries.
    private static @Nullable Map<String, NodeValues> readEntries(Section section, String key) {
        Map<String, NodeValues> entries = new LinkedHashMap<>();
        for (String name : section.names()) {
            entries.put(name, readEntry(section.section(name), key));
        }
        return entries.isEmpty() ? null : Collections.unmodifiableMap(entries);
    }

    /// The result includes the defaults, so that an explicit default is not a change.
    private static NodeValues readEntry(Section entry, String key) {
        Map<String, Object> values = new HashMap<>();
        for (SettingDefinition<?> setting : FEATURES.settingsAt(key)) {
            Object value = entry.find(setting);
            // An invalid value has been reported already.
            if (setting.isRequired() && entry.value(setting) == null) {
                entry.missing(
                        setting,
                        switch (setting.type()) {
                            case SettingType.CheckedTextType text -> text.expected();
                            case SettingType.CheckedNamesType names -> names.expected();
                            default -> "a value";
                        });
            }
            values.compute(setting.key(), (_, _) -> value == null ? setting.defaultValue() : value);
        }
        entry.warnAboutTheRest();
        return new NodeValues(values);
    }

    /// Returns the entries of a section such as `tamada.webhooks`, by the names that the user has
    /// chosen, in the order of the file.
    @SuppressWarnings("unchecked") // readEntries has stored this value.
    public Map<String, NodeValues> entries(String section) {
        if (!hasNamedEntries(section)) {
            throw new IllegalArgumentException("no feature declares named entries in " + section);
        }
        return (Map<String, NodeValues>) byKey.getOrDefault(section, Map.of());
    }

    @Override
    @SuppressWarnings("unchecked") // The value was read according to the type of this setting.
    public <T> @Nullable T find(SettingDefinition<T> setting) {
        if (FEATURES.setting(setting.key()) == null) {
            throw new IllegalArgumentException(
                    setting.key() + " is not among the node settings that a feature declares");
        }
        return (T) byKey.get(setting.key());
    }

    /// Returns these values, except that a setting that needs a restart keeps its running value.
    NodeValues reloadedInto(NodeValues running) {
        Map<String, Object> values = new HashMap<>(byKey);
        for (SettingDefinition<?> setting : FEATURES.settings()) {
            if (setting.effect() == SettingEffect.RESTART) {
                values.compute(setting.key(), (key, _) -> running.byKey.get(key));
            }
        }
        return new NodeValues(values);
    }

    /// Lists only the keys, because a value may be secret.
    @Override
    public String toString() {
        return new TreeSet<>(byKey.keySet()).toString();
    }
}
