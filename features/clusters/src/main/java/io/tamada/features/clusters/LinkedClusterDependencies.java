package io.tamada.features.clusters;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependency;
import io.tamada.platform.dependency.DependencySource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Declares what a changeover or a follower depends on. The two clusters share their credentials.
/// Until a changeover is confirmed, a rollback needs the data of the replaced cluster, and only the
/// replacement has the commits since the handover.
public final class LinkedClusterDependencies implements DependencySource {

    @Override
    public List<Dependency> dependencies(ClusterView view) {
        ClusterConfig config = view.config();
        String tie = config == null ? null : FollowerSlots.whyTied(config);
        if (config == null || tie == null) {
            return List.of();
        }
        List<Dependency> all = new ArrayList<>();
        Stream.of(
                        ClusterResource.MAJOR_VERSION,
                        ClusterResource.SECRET,
                        ClusterResource.password(RotatedAccount.SUPERUSER.label()),
                        ClusterResource.password(RotatedAccount.REPLICATION.label()))
                .forEach(resource -> all.add(new Dependency(resource, "it " + tie)));
        ChangeoverSettings changeover = ChangeoverSettings.of(config);
        // The new cluster also names itself as the target until it has been opened.
        String other = changeover.source() == null ? changeover.target() : changeover.source();
        if (other != null) {
            all.add(
                    new Dependency(
                            ClusterResource.DATA,
                            "it takes part in a changeover with the cluster %s. The changeover ends with tamada upgrade confirm, which removes the cluster that is not in service. To return to the old cluster first, run tamada upgrade rollback"
                                    .formatted(other)));
        }
        return all;
    }
}
