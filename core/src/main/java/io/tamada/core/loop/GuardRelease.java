package io.tamada.core.loop;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.failover.EarlyRelease;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.lease.LeaderLease;
import org.jspecify.annotations.Nullable;

/// What a leader leaves for the case that its agent and its server both die.
public final class GuardRelease {

    private GuardRelease() {}

    /// The leader key to delete then, once the guard has found no process of the instance; null
    /// where the lease has to run out.
    public static @Nullable LeaderKey key(Snapshot turn) {
        ClusterView view = turn.view();
        if (view == null || view.leader() == null || !(turn.lease() instanceof LeaderLease.Held)) {
            return null;
        }
        boolean applies =
                turn.fencing().guard().state() == FencingStatus.State.ARMED
                        && EarlyRelease.applies(
                                turn.config(),
                                view,
                                view.leader().name(),
                                turn.postgres().process());
        return applies ? view.leader() : null;
    }
}
