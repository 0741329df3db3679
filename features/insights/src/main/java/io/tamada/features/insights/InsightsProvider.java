package io.tamada.features.insights;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;

/// Declares the feature that shows the load, the queries, the logs and the settings of a cluster.
public final class InsightsProvider implements FeatureProvider {

    @Override
    public String name() {
        return "insights";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new InsightsFeature(context);
    }
}
