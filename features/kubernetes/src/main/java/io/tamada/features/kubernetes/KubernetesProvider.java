package io.tamada.features.kubernetes;

import io.tamada.features.api.Feature;
import io.tamada.features.api.FeatureContext;
import io.tamada.features.api.FeatureProvider;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.util.List;

/// Declares the feature `kubernetes`.
public final class KubernetesProvider implements FeatureProvider {

    static final SettingDefinition<String> RELEASE_DIRECTORY =
            SettingDefinition.node("tamada.kubernetes.release_directory", SettingType.NAME)
                    .needsRestart()
                    .variable("TAMADA_KUBERNETES_RELEASE_DIRECTORY")
                    .describedAs(
                            "Names the directory in which [the Helm chart](../how-to/kubernetes.md) mounts the values that the agent applies to the cluster.");

    static final SettingDefinition<Boolean> POOLED =
            SettingDefinition.node("tamada.kubernetes.pooled", SettingType.BOOLEAN)
                    .withDefault(false)
                    .needsRestart()
                    .variable("TAMADA_KUBERNETES_POOLED")
                    .describedAs(
                            "Specifies whether the services of the Helm chart route to the poolers of this pod, instead of its HAProxy.");

    @Override
    public String name() {
        return "kubernetes";
    }

    @Override
    public List<SettingDefinition<?>> settings() {
        return List.of(RELEASE_DIRECTORY, POOLED);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(DrainCommand.class);
    }

    @Override
    public Feature create(FeatureContext context) {
        return new KubernetesFeature(context);
    }
}
