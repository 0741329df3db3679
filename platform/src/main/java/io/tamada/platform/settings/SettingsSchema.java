package io.tamada.platform.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A set of settings of one scope, indexed by key and by section.
public final class SettingsSchema {

    /// The beginning of every key that Patroni does not have.
    public static final String OWN_PREFIX = "tamada.";

    /// The part of a key that stands for a name that the user chooses.
    public static final String ANY_NAME = "*";

    private final Map<String, SettingDefinition<?>> settings = new LinkedHashMap<>();
    private final Map<String, Set<String>> sections = new LinkedHashMap<>();

    private SettingsSchema(List<SettingDefinition<?>> definitions) {
        for (SettingDefinition<?> setting : definitions) {
            if (settings.putIfAbsent(setting.key(), setting) != null) {
                throw new IllegalArgumentException(setting.key() + " is declared twice");
            }
            String section = "";
            for (String name : setting.key().split("\\.", -1)) {
                if (!name.equals(ANY_NAME)) {
                    sections.computeIfAbsent(section, _ -> new LinkedHashSet<>()).add(name);
                }
                section = key(section, name);
            }
        }
    }

    /// Returns the built-in settings of a scope together with those of the installed features.
    public static SettingsSchema withFeatures(SettingScope scope, SettingCatalog... builtIn) {
        List<SettingDefinition<?>> all = new ArrayList<>();
        for (SettingCatalog catalog : builtIn) {
            all.addAll(catalog.settings());
        }
        all.addAll(ofFeatures(scope).settings());
        return new SettingsSchema(all);
    }

    /// Returns the settings that the installed features declare.
    public static SettingsSchema ofFeatures(SettingScope scope) {
        return scope == SettingScope.NODE ? ProvidedSettings.NODE : ProvidedSettings.CLUSTER;
    }

    /// Joins the key of a section, which is empty at the top of a document, and a name in it.
    public static String key(String section, String name) {
        return section.isEmpty() ? name : section + "." + name;
    }

    /// Returns the settings in the order of their declaration.
    public List<SettingDefinition<?>> settings() {
        return List.copyOf(settings.values());
    }

    public @Nullable SettingDefinition<?> setting(String key) {
        return settings.get(key);
    }

    /// Returns the setting with this key, if there is one, and all settings below the key.
    public List<SettingDefinition<?>> settingsAt(String key) {
        return settings.values().stream()
                .filter(setting -> (setting.key() + ".").startsWith(key + "."))
                .toList();
    }

    /// Returns the names of the settings and subsections of a section, without [#ANY_NAME].
    public Set<String> namesIn(String section) {
        return Collections.unmodifiableSet(sections.getOrDefault(section, Set.of()));
    }

    /// Loads the providers once, when their settings are first needed.
    private static final class ProvidedSettings {

        private static final List<SettingDefinition<?>> ALL = load();
        static final SettingsSchema NODE = of(SettingScope.NODE);
        static final SettingsSchema CLUSTER = of(SettingScope.CLUSTER);

        private static List<SettingDefinition<?>> load() {
            List<SettingDefinition<?>> all = new ArrayList<>();
            ClassLoader loader = SettingsProvider.class.getClassLoader();
            for (SettingsProvider provider : ServiceLoader.load(SettingsProvider.class, loader)) {
                all.addAll(provider.settings());
            }
            for (SettingDefinition<?> setting : all) {
                if (!setting.key().startsWith(OWN_PREFIX)) {
                    throw new IllegalStateException(
                            "the key " + setting.key() + " must begin with " + OWN_PREFIX);
                }
            }
            return all;
        }

        private static SettingsSchema of(SettingScope scope) {
            return new SettingsSchema(ALL.stream().filter(one -> one.scope() == scope).toList());
        }
    }
}
