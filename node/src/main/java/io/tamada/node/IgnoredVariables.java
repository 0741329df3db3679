package io.tamada.node;

import io.tamada.config.NewCluster.SyncPreset;
import io.tamada.core.cluster.ClusterConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Finds the variables that apply only to a new cluster, and that ask for something else than the
/// existing cluster has.
final class IgnoredVariables {

    private final Variables variables;
    private final List<String> warnings = new ArrayList<>();

    private IgnoredVariables(Map<String, String> environment) {
        this.variables = new Variables(environment);
    }

    /// @param config the configuration of the existing cluster.
    static List<String> warnings(
            Map<String, String> environment, ContainerSettings container, ClusterConfig config) {
        var check = new IgnoredVariables(environment);
        String edit = "use tamada config edit";
        check.compare("CLUSTER_TTL", container.cluster().ttl() == config.ttl().toSeconds(), edit);
        check.compare(
                "SYNCHRONOUS_MODE",
                container.cluster().synchronous() == SyncPreset.of(config.synchronous()),
                edit);
        check.compare(
                "POOLING_ENABLED",
                container.cluster().pooling() == config.pooling().enabled(),
                "use tamada config pooling");
        check.compare(
                "TLS_ENABLED",
                check.variables.flag("TLS_ENABLED", false) == container.tls(),
                "create a new cluster; a new node with this value cannot join");
        String database = container.firstDatabase().declaredName();
        check.compare(
                "POSTGRES_DB",
                database == null || config.json().contains('"' + database + '"'),
                "use tamada db create");
        return List.copyOf(check.warnings);
    }

    private void compare(String name, boolean agrees, String remedy) {
        if (!agrees && variables.text(name) != null) {
            warnings.add(
                    "The variable %s is ignored, because it applies only to a new cluster. Remove it or, to make that change, %s."
                            .formatted(name, remedy));
        }
    }
}
