package io.tamada.core.port;

import io.tamada.core.order.PoolerPause;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The poolers of all members, as far as they send clients to this member's server. A pause ends by
/// itself. Nothing here blocks, and the rule of the single writer depends on none of it.
public interface Poolers {

    /// Begins to pause them, once for each occasion.
    ///
    /// @param abortTransactions whether the attempt succeeds even if transactions do not end.
    void pause(Monotonic occasion, boolean abortTransactions);

    /// What came of the last attempt that has ended; null before the first.
    @Nullable PoolerPause observe();
}
