package io.tamada.features.clusters;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.command.ClusterCommand;
import io.tamada.features.clusters.shared.DedicatedSettings;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

/// Declares the feature that runs dedicated clusters on the machines of a host cluster.
public final class ClustersProvider implements FeatureProvider {

    @Override
    public String name() {
        return "clusters";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new ClustersFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(
                DedicatedSettings.PLANS,
                DedicatedSettings.FIRST_PORT,
                DedicatedSettings.BACKUP_RETENTION,
                DedicatedSettings.RETENTION_RULE.confirmation(),
                ChangeoverSettings.SOURCE,
                ChangeoverSettings.TARGET,
                ChangeoverSettings.SERVERS);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(ClusterCommand.class);
    }
}
