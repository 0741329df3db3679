package io.tamada.features.regions;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.regions.shared.RegionLink;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependency;
import io.tamada.platform.dependency.DependencySource;
import java.util.List;
import java.util.stream.Stream;

/// Declares the credentials with which the two regions authenticate each other, and the data,
/// which the standby region could not follow back in time.
public final class RegionDependencies implements DependencySource {

    @Override
    public List<Dependency> dependencies(ClusterView view) {
        String tie = RegionLink.whyTied(view.config());
        return tie == null
                ? List.of()
                : Stream.concat(
                                Stream.of(ClusterResource.SECRET, ClusterResource.DATA),
                                Stream.of(RotatedAccount.values())
                                        .map(it -> ClusterResource.password(it.label())))
                        .map(resource -> new Dependency(resource, "it " + tie))
                        .toList();
    }
}
