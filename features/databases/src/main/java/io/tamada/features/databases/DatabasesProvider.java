package io.tamada.features.databases;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.features.databases.command.DbCommand;
import io.tamada.features.databases.model.DatabaseSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;
import java.util.stream.Stream;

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

    @Override
    public void checkUnmanage(UnmanageSurvey survey) {
        DatabaseSettings settings = DatabaseSettings.of(survey.config());
        Stream.concat(settings.clientAddress().stream(), settings.readAddress().stream())
                .distinct()
                .map(address ->
                        "URLs with %s keep working only if that address leads to this node without a check of the REST API."
                                .formatted(address))
                .forEach(survey::note);
        survey.note(
                "All roles keep their passwords, but tamada db can no longer print them. To save"
                        + " the URL of a database, run first: tamada db url NAME");
    }
}
