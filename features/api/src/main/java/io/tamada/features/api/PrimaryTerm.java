package io.tamada.features.api;

import io.tamada.core.lease.LeaderLease;
import io.tamada.core.loop.Snapshot;
import io.tamada.core.postgres.ServerStatus;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Follows the periods in which this member holds the leader lock and its server runs as the
/// primary. A restart, a promotion and a restore each begin a new term.
public final class PrimaryTerm {

    private volatile @Nullable String identity;

    public boolean isActive() {
        return identity != null;
    }

    /// Returns whether a term has begun or ended. A primary that does not answer one status query
    /// keeps its term.
    public boolean observe(Snapshot snapshot) {
        ServerStatus status = snapshot.postgres().status();
        boolean holdsLock =
                snapshot.lease() instanceof LeaderLease.Held
                        || snapshot.lease() instanceof LeaderLease.Unconfirmed;
        String before = identity;
        if (!holdsLock || snapshot.postgres().isDown() || (status != null && status.inRecovery())) {
            identity = null;
        } else if (status != null) {
            identity = status.postmasterStart() + " " + status.timeline();
        }
        return !Objects.equals(before, identity);
    }
}
