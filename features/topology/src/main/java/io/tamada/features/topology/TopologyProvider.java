package io.tamada.features.topology;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.topology.command.ExpandCommand;
import io.tamada.features.topology.command.ShrinkCommand;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.features.topology.runtime.TopologyFeature;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

/// Declares the feature that expands and shrinks a cluster.
public final class TopologyProvider implements FeatureProvider {

    @Override
    public String name() {
        return "topology";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new TopologyFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return TopologySettings.ALL;
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(ExpandCommand.class, ShrinkCommand.class);
    }
}
