package io.tamada.features.maintenance;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

/// Declares the feature `maintenance`.
public final class MaintenanceProvider implements FeatureProvider {

    @Override
    public String name() {
        return "maintenance";
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return MaintenanceWindow.SETTINGS;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new MaintenanceFeature(context);
    }
}
