package io.tamada.features.imports;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.imports.command.ImportCommand;
import java.util.List;

/// Declares the feature that imports databases.
public final class ImportsProvider implements FeatureProvider {

    @Override
    public String name() {
        return "imports";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new ImportsFeature(context);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(ImportCommand.class);
    }
}
