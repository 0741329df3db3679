package io.tamada.features.clusters;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.host.SourceClaims;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependency;
import io.tamada.platform.dependency.DependencySource;
import java.util.ArrayList;
import java.util.List;

/// Declares what a changeover or a follower depends on. The two clusters share their credentials.
/// Until a changeover is confirmed, a rollback needs the data of the replaced cluster, and only the
/// replacement has the commits since the handover.
public final class LinkedClusterDependencies implements DependencySource {

    @Override
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<Dependency> dependencies(ClusterView view) {
        ClusterConfig config = view.config();
        String tie = config == null ? null : FollowerSlots.whyTied(config);
        if (config == null || tie == null) {
            return List.of();
        }
        List<Dependency> all = new ArrayList<>();
        SourceClaims.FOLLOWER
                .needs()
                .forEach(resource -> all.add(new Dependency(resource, "it " + tie)));
        ChangeoverSettings changeover = ChangeoverSettings.of(config);
        // The new cluster also names itself as the target until it has been opened.
        String other = changeover.source() == null ? changeover.target() : changeover.source();
        if (other != null) {
            all.add(
                    new Dependency(
                            ClusterResource.DATA,
                            "it takes part in a changeover with the cluster %s. %s"
                                    .formatted(other, ending(changeover))));
        }
        return all;
    }

    private static String ending(ChangeoverSettings changeover) {
        boolean mayBeRunning = changeover.target() != null && !changeover.isReplaced();
        return (mayBeRunning
                        ? "While the changeover is running, tamada operation list in the host cluster shows its ID, and tamada operation cancel ID ends it. Afterwards, it"
                        : "The changeover")
                + " ends with tamada upgrade confirm, which removes the cluster that is not in service. To return to the old cluster first, run tamada upgrade rollback";
    }
}
