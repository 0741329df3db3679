package io.tamada.core.decision;

import io.tamada.core.quorum.SyncTransition.UnresolvedWrite;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The results of this agent's writes to the DCS.
///
/// @param unconfirmedRenewals the number of consecutive lease renewals that were not confirmed;
///     zero after a confirmed renewal.
/// @param statusWrittenAt when this agent last wrote the `status` key; null if it has not.
/// @param sync whether a write of the `sync` key may still be in flight. A newly started agent
///     assumes so, because its previous run may have sent one.
/// @param pinned whether this member holds the leader lock without a lease or a deadline.
public record DcsWriteState(
        int unconfirmedRenewals,
        @Nullable Monotonic statusWrittenAt,
        UnresolvedWrite sync,
        boolean pinned) {

    public static final DcsWriteState NONE =
            new DcsWriteState(0, null, UnresolvedWrite.EARLIER_WRITE_MAY_ARRIVE, false);
}
