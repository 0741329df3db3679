package io.tamada.features.operations;

import io.tamada.core.cluster.ClusterView;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.dependency.Dependency;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.status.FeatureReport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// The status section of the feature `operations`. It shows the declarations of a dedicated cluster
/// to its host cluster, which has another etcd.
public record DependencyStatus(List<Dependency> dependencies, boolean primaryRunning) {

    public static final String PATH = FeatureReport.PATH + "/operations";

    /// Returns null if nothing is declared.
    public static @Nullable DependencyStatus of(ClusterView view) {
        // A host that runs an earlier release cannot read the name of this resource.
        List<Dependency> all =
                Dependencies.of(view).all().stream()
                        .filter(it -> !it.resource().equals(ClusterResource.MAJOR_VERSION))
                        .toList();
        return all.isEmpty() ? null : new DependencyStatus(all, view.runningPrimary() != null);
    }

    /// Returns why the cluster must not be destroyed, or null if it may be. The commands that end
    /// an operation need a primary, so a cluster that has lost its primary can be destroyed.
    ///
    /// @param report the response to a request for [#PATH].
    public static @Nullable String conflictWithDestruction(String cluster, JsonNode report) {
        if (!report.hasNonNull("status")) {
            return null;
        }
        var status = ApiJson.convert(report.path("status"), DependencyStatus.class);
        return status.dependencies().stream()
                .filter(_ -> status.primaryRunning())
                .filter(it -> it.resource().kind().isDestroyedWithCluster())
                .map(it -> it.explain("The cluster %s cannot be destroyed".formatted(cluster)))
                .map(text -> "%s Add --cluster %s to the command.".formatted(text, cluster))
                .findFirst()
                .orElse(null);
    }
}
