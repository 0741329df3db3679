package io.tamada.config;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingEffect;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.SettingsSchema;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The values that a node's file and environment give to the settings of features.
///
/// @param byKey contains only the settings that are configured.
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
            if (setting == null) {
                Section inner = section.section(name);
                read(inner, key + "." + name, values);
                inner.warnAboutTheRest();
            } else {
                values.compute(setting.key(), (_, _) -> section.find(setting));
            }
        }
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
