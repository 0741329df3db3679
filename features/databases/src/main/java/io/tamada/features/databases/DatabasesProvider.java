package io.tamada.features.databases;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.databases.command.DbCommand;
import io.tamada.features.databases.model.DatabaseSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

/// Declares the feature that provides databases to applications.
public final class DatabasesProvider implements FeatureProvider {

    @Override
    public String name() {
        return "databases";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new DatabasesFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(
                DatabaseSettings.DATABASES,
                DatabaseSettings.CLIENT_ADDRESS,
                DatabaseSettings.READ_ADDRESS);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(DbCommand.class);
    }
}
