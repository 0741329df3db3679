package io.tamada.core.decision;

import io.tamada.core.quorum.SyncTransition.Doubt;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The results of this agent's writes to the DCS.
///
/// @param unprovenRenewals the number of consecutive lease renewals that were not confirmed; zero
///     after a confirmed renewal.
/// @param statusWrittenAt when this agent last wrote the `status` key; null if it has not.
/// @param sync whether a write of the `sync` key may still be in flight. A newly started agent
///     assumes so, because its previous run may have sent one.
public record StoreWrites(int unprovenRenewals, @Nullable Monotonic statusWrittenAt, Doubt sync) {

    public static final StoreWrites NONE = new StoreWrites(0, null, Doubt.EARLIER_WRITE_MAY_ARRIVE);
}
