package io.tamada.features.regions;

import io.tamada.config.RotatedAccount;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.RegionLink;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependency;
import io.tamada.platform.dependency.DependencySource;
import java.util.ArrayList;
import java.util.List;

/// Declares the credentials with which the two regions authenticate each other, the data, which
/// the standby region could not follow back in time, and the role, which only the link may change.
public final class RegionDependencies implements DependencySource {

    @Override
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<Dependency> dependencies(ClusterView view) {
        RegionLink link = RegionLink.of(view.config());
        if (link == null) {
            return List.of();
        }
        String tie = "it " + RegionLink.whyTied(view.config());
        List<Dependency> all = new ArrayList<>();
        all.add(new Dependency(ClusterResource.SECRET, tie));
        all.add(new Dependency(ClusterResource.DATA, tie));
        all.add(new Dependency(ClusterResource.MAJOR_VERSION, tie));
        for (RotatedAccount account : RotatedAccount.values()) {
            all.add(new Dependency(ClusterResource.password(account.label()), tie));
        }
        all.add(
                new Dependency(
                        ClusterResource.ROLE,
                        "it is linked with the region %s, because only one of them may accept writes. Use tamada cluster region switch or tamada cluster region promote"
                                .formatted(link.other())));
        return all;
    }
}
