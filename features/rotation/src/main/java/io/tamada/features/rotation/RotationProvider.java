package io.tamada.features.rotation;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.time.Duration;
import java.util.List;

/// Declares the feature that rotates the passwords of the cluster's own logins.
public final class RotationProvider implements FeatureProvider {

    static final SettingDefinition<Duration> INTERVAL =
            SettingDefinition.cluster("tamada.rotation.interval", SettingType.DURATION)
                    .withDefault(Duration.ZERO)
                    .protect()
                    .describedAs(
                            "Sets the age at which the leader [rotates a password](../how-to/passwords-and-certificates.md#rotate-the-passwords-of-the-cluster), such as `90d`. A password that has never been rotated is rotated at once. The value 0 disables the schedule.");

    static final SettingDefinition<List<String>> ACCOUNTS =
            SettingDefinition.cluster(
                            "tamada.rotation.accounts",
                            SettingType.checkedNames(
                                    "list of names",
                                    "replication, superuser or api",
                                    name -> RotationOperation.account(name) != null))
                    .withDefault(List.of("replication", "superuser"))
                    .protect()
                    .describedAs(
                            "Lists the passwords that the schedule rotates: `replication`, `superuser` and `api`.");

    @Override
    public String name() {
        return "rotation";
    }

    @Override
    public boolean runsOnWitness() {
        return true;
    }

    @Override
    public Feature create(FeatureContext context) {
        return new RotationFeature(context);
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(INTERVAL, ACCOUNTS);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(RotateCommand.class);
    }
}
