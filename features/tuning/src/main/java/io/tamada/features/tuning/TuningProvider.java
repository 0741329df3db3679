package io.tamada.features.tuning;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import java.util.List;

/// Declares the feature `tuning`. Its settings are built in, because the agent needs them to start
/// the server.
public final class TuningProvider implements FeatureProvider {

    @Override
    public String name() {
        return "tuning";
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(TuneCommand.class);
    }

    @Override
    public Feature create(FeatureContext context) {
        return new TuningFeature(context);
    }
}
