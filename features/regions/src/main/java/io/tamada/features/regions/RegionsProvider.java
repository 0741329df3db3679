package io.tamada.features.regions;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.api.link.RegionRole;
import io.tamada.features.regions.command.RegionCommand;
import io.tamada.features.regions.link.RegionConfig;
import io.tamada.features.regions.link.RegionStatus;
import io.tamada.node.LastKnownConfig;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Declares the feature that links a cluster with a standby cluster in another region.
public final class RegionsProvider implements FeatureProvider {

    @Override
    public String name() {
        return "regions";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new RegionsFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return RegionLink.SETTINGS;
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(RegionCommand.class);
    }

    /// Refuses an edit that the agents would reverse.
    @Override
    public @Nullable String checkConfig(ClusterConfig config, AgentSettings agent) {
        RegionConfig before = RegionConfig.parse(LastKnownConfig.of(agent).json());
        RegionConfig after = RegionConfig.parse(config.json());
        RegionLink link = before.link();
        if (link == null) {
            return null;
        } else if (after.link() == null || after.isReadOnly() != before.isReadOnly()) {
            return "standby_cluster or tamada.region: found a change, expected none, because the cluster is linked with the region %s. Use tamada cluster region."
                    .formatted(link.other());
        }
        return before.role() == RegionRole.STANDBY && !after.shared().equals(before.shared())
                ? "%s: found a change in the standby region, expected it in the primary region %s, from which these settings are copied"
                        .formatted(String.join(", ", RegionConfig.SHARED), link.other())
                : null;
    }

    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        Member leader = cluster.view().leaderMember();
        if (leader != null && RegionLink.of(cluster.view().config()) != null) {
            if (new ApiClient(cluster.members()).get(leader, RegionStatus.PATH, RegionStatus.class)
                    instanceof ApiResult.Succeeded(var status)) {
                status.diagnose(diagnosis);
            } else {
                diagnosis.warn(
                        "region",
                        "%s has not reported the state of the other region"
                                .formatted(leader.name()),
                        "check that its agent is running this release");
            }
        }
    }
}
