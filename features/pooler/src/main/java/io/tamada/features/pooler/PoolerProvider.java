package io.tamada.features.pooler;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.features.api.UnmanageSurvey;
import io.tamada.platform.settings.SettingDefinition;
import java.util.List;

/// Declares the feature that manages PgBouncer.
public final class PoolerProvider implements FeatureProvider {

    @Override
    public String name() {
        return "pooler";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new PoolerFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(
                PoolerSettings.POOL_SIZE,
                PoolerSettings.MAX_CLIENTS,
                PoolerSettings.RESERVE,
                PoolerSettings.IGNORED_PARAMETERS,
                PoolerSetup.PROGRAM);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(PoolingCommand.class);
    }

    /// These checks compare the members' versions of PgBouncer, and report a member that does not
    /// answer, so they cannot run in an agent.
    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        ClusterConfig config = cluster.view().config();
        AgentSettings agent = cluster.localAgent();
        if (config != null && config.pooling().enabled()) {
            PoolerChecks.check(
                    MemberPooler.query(cluster.members(), cluster.view().members()),
                    agent == null ? null : agent.postgresql().dataDirectory(),
                    diagnosis);
        }
    }

    @Override
    public void checkUnmanage(UnmanageSurvey survey) {
        if (survey.config().pooling().enabled()) {
            int port = survey.agent().tamada().pooler().port();
            survey.addClientPort(port);
            survey.addClientPort(port + 1);
            survey.note(
                    "Pooling stops. Every client then takes one of the server's max_connections,"
                            + " and a restart closes its connection.");
        }
    }
}
