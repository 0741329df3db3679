package io.tamada.features.topology;

import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.features.topology.command.ExpandCommand;
import io.tamada.features.topology.command.ShrinkCommand;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.features.topology.runtime.TopologyFeature;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingValues;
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

    @Override
    public void checkUnmanage(UnmanageSurvey survey) {
        SettingValues node = survey.agent().values();
        SettingValues cluster = ClusterConfigCodec.values(survey.config());
        if (!TopologySettings.runsProxy(cluster, survey.agent().name().value())) {
            return;
        }
        survey.addClientPort(node.get(TopologySettings.WRITE_PORT));
        survey.addClientPort(node.get(TopologySettings.READ_PORT));
        if (survey.config().pooling().enabled()) {
            survey.addClientPort(TopologySettings.pooledPort(node));
            survey.addClientPort(TopologySettings.pooledPort(node) + 1);
        }
        survey.note("The HAProxy of this node stops.");
    }
}
