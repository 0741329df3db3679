package io.tamada.features.access;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.platform.settings.RetentionSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.time.Duration;
import java.util.List;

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
                                    "Sets how long the [audit log](../how-to/audit.md) keeps an entry."));

    @Override
    public String name() {
        return "access";
    }

    @Override
    public Feature create(FeatureContext context) {
        return new AccessFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(LOGIN_FOR_READS, RETENTION.period(), RETENTION.confirmation());
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(AccessCommand.class, AuditCommand.class);
    }
}
