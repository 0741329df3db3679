package io.tamada.features.upgrade;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import java.util.List;

/// Declares the feature that changes the major version of PostgreSQL.
public final class UpgradeProvider implements FeatureProvider {

    @Override
    public String name() {
        return "upgrade";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new UpgradeFeature(context);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(UpgradeCommand.class);
    }
}
