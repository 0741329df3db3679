package io.tamada.features.access;

import io.tamada.command.ApiClient;
import io.tamada.command.ApiResult;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.DoctorContext;
import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.rest.api.Problem;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Declares the feature `access`.
public final class AccessProvider implements FeatureProvider {

    static final SettingDefinition<Boolean> LOGIN_FOR_READS =
            SettingDefinition.cluster("tamada.access.login_for_reads", SettingType.BOOLEAN)
                    .withDefault(false)
                    .protect()
                    .describedAs(
                            "Requires a [token](../how-to/accounts.md#require-a-login-for-reads) or the password for reading the status, the metrics and the configuration through the REST API. Health checks never need a login.");

    static final RetentionSetting RETENTION =
            new RetentionSetting(
                    SettingDefinition.cluster(
                                    "tamada.audit.retention", SettingType.POSITIVE_DURATION)
                            .withDefault(Duration.ofDays(90))
                            .protect()
                            .describedAs(
                                    "Sets how long the [audit log](../how-to/accounts.md#read-the-audit-log) keeps an entry."));

    @Override
    public String name() {
        return "access";
    }

    @Override
    public boolean runsOnWitness() {
        return true;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new AccessFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(LOGIN_FOR_READS, RETENTION.period(), RETENTION.confirmation());
    }

    /// Every agent that enforces the login reports this feature.
    @Override
    public void checkCluster(DoctorContext cluster, Diagnosis diagnosis) {
        ClusterConfig config = cluster.view().config();
        if (config == null || !ReadLogin.isSetIn(config)) {
            return;
        }
        for (Member member : cluster.view().members()) {
            if (new ApiClient(cluster.members())
                                    .get(member, "/v1/features/" + name(), JsonNode.class)
                            instanceof ApiResult.Rejected<?>(Problem problem)
                    && (problem.status() == 404 || problem.code().equals(ApiClient.UNSUPPORTED))) {
                diagnosis.warn(
                        "login for reads",
                        member.name()
                                + " runs an earlier release, which lets everybody read the cluster's state",
                        "update its agent");
            }
        }
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(AccessCommand.class, AuditCommand.class);
    }
}
