package io.tamada.features.regions;

import io.tamada.command.StandbyPromotion;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.api.link.RegionLink;
import org.jspecify.annotations.Nullable;

/// Records the promotion of a standby cluster that is not a region. The agent does that, because
/// any client of the REST API or of etcd can remove `standby_cluster`.
final class StandbyPromotionRecorder {

    private final ClusterAccess cluster;

    /// The last snapshot of the standby cluster, until a member has become the leader after it.
    private @Nullable Snapshot asStandby;

    StandbyPromotionRecorder(ClusterAccess cluster) {
        this.cluster = cluster;
    }

    void observe(Snapshot snapshot) {
        Snapshot before = asStandby;
        RemoteSource source = before == null ? null : before.config().remote();
        if (snapshot.config().standbyCluster()) {
            boolean isRegion = RegionLink.of(snapshot.config()) != null;
            asStandby = isRegion || snapshot.postgres().isPrimary() ? null : snapshot;
        } else if (snapshot.lease() instanceof LeaderLease.HeldByOther) {
            asStandby = null;
        } else if (before != null
                && source != null
                && snapshot.lease() instanceof LeaderLease.Held) {
            asStandby = null;
            cluster.record(
                    EventKind.PROMOTION_FORCED,
                    cluster.name(),
                    StandbyPromotion.verdict(source, before.self()).warning(),
                    "");
        }
    }
}
