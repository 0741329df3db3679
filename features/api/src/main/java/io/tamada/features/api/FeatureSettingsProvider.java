package io.tamada.features.api;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingsProvider;
import java.util.ArrayList;
import java.util.List;

/// Adds the settings of every installed feature to the schema. The modules that read settings
/// cannot see [FeatureProvider], so they find this class as a service.
public final class FeatureSettingsProvider implements SettingsProvider {

    @Override
    public List<SettingDefinition<?>> settings() {
        List<SettingDefinition<?>> all = new ArrayList<>();
        FeatureProvider.installed().forEach(feature -> all.addAll(feature.settings()));
        return all;
    }
}
