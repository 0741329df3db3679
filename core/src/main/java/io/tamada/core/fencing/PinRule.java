package io.tamada.core.fencing;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.Neighbors;
import io.tamada.core.postgres.LocalPostgres;

/// Decides whether a leader pins its lock. A pinned lock has no lease, so no other member can
/// acquire it, and its primary needs no fencing. Safety therefore does not depend on this rule. A
/// lock that is pinned although another member exists only prevents a failover.
public final class PinRule {

    /// What to do with the leader lock.
    public enum PinChoice {
        PIN,
        UNPIN,
        /// The lock stays as it is.
        KEEP
    }

    private PinRule() {}

    public static PinChoice choose(
            MemberName self,
            ClusterView view,
            ClusterConfig config,
            Neighbors neighbors,
            LocalPostgres postgres) {
        SyncState sync = view.sync();
        boolean mayBeReplaced =
                neighbors == Neighbors.SOME
                        || config.hasOtherRegion()
                        || !view.witnesses().isEmpty()
                        || view.members().stream().anyMatch(it -> !it.name().equals(self))
                        || (sync != null && !sync.standbys().isEmpty());
        // A server that a restore or an upgrade has stopped must not be started without etcd.
        if (mayBeReplaced || view.restore().stoppedBy() != null) {
            return PinChoice.UNPIN;
        }
        // If a bootstrap fails, its lock has to expire. The lock of a stopped server may be about
        // to be released.
        return neighbors == Neighbors.NONE
                        && view.initialization() instanceof Initialization.Done
                        && postgres.mayBePrimary()
                ? PinChoice.PIN
                : PinChoice.KEEP;
    }
}
