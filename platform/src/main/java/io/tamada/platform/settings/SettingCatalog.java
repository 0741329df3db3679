package io.tamada.platform.settings;

import java.util.ArrayList;
import java.util.List;

/// Collects the settings that one class declares, so that the class needs no second list of its
/// constants. A catalog is filled only while that class is initialized.
public final class SettingCatalog {

    private final SettingScope scope;
    private final List<SettingDefinition<?>> settings = new ArrayList<>();

    public SettingCatalog(SettingScope scope) {
        this.scope = scope;
    }

    /// Begins a declaration. The setting is added when it receives its description.
    public <T> SettingBuilder<T> declare(String key, SettingType<T> type) {
        return new SettingBuilder<>(scope, key, type, settings::add);
    }

    public <T> SettingDefinition<T> add(SettingDefinition<T> setting) {
        settings.add(setting);
        return setting;
    }

    public List<SettingDefinition<?>> settings() {
        return List.copyOf(settings);
    }
}
