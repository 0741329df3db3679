package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.failover.EarlyRelease;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import org.jspecify.annotations.Nullable;

/// Determines what a leader prepares for the case that both its agent and its server crash.
public final class GuardRelease {

    private GuardRelease() {}

    /// Returns the leader key to delete in that case, once the guard has found that no process of
    /// the instance remains. Returns null if the lease has to expire instead.
    public static @Nullable LeaderKey key(Snapshot snapshot) {
        ClusterView view = snapshot.view();
        if (view == null
                || view.leader() == null
                || !(snapshot.lease() instanceof LeaderLease.Held)) {
            return null;
        }
        boolean applies =
                snapshot.fencing().guard().state() == FencingStatus.LayerState.ARMED
                        && EarlyRelease.applies(
                                snapshot.config(),
                                view,
                                view.leader().name(),
                                snapshot.postgres().process());
        return applies ? view.leader() : null;
    }
}
