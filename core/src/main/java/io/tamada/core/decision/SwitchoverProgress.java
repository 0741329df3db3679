package io.tamada.core.decision;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.time.Monotonic;
import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// This leader's progress with a switchover or failover request.
///
/// @param revision the revision of the request in the DCS.
/// @param from the WAL position at which the first checkpoint was requested.
/// @param stopping whether the shutdown of the server for this request has begun.
public record SwitchoverProgress(long revision, Monotonic at, Lsn from, boolean stopping) {

    /// Returns the earlier progress, or null if the request was cleared or replaced by another
    /// request.
    static @Nullable SwitchoverProgress seen(
            @Nullable SwitchoverProgress before, @Nullable ClusterView view) {
        if (before == null || view == null) {
            return before;
        }
        FailoverRequest request = view.failover();
        return request != null && request.revision() == before.revision() ? before : null;
    }

    SwitchoverProgress whileStopping() {
        return new SwitchoverProgress(revision, at, from, true);
    }
}
