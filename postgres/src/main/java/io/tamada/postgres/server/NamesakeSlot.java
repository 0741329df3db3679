package io.tamada.postgres.server;

import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// Decides whether a replication slot on the source cluster, which has the name of this member,
/// belongs to a member there or is a leftover. A replication connection cannot see whether a slot
/// is active, so the decision rests on whether the slot advances.
final class NamesakeSlot {

    private @Nullable Lsn lastPosition;
    private boolean wasBehind;
    private boolean hasAdvanced;

    /// Takes the next observation. The slot is a leftover if it was behind the source at the
    /// previous observation and has never been seen to advance. A slot that has advanced once
    /// remains in use until it is dropped, because its member may only be restarting.
    ///
    /// @param position the slot's `restart_lsn`; zero if the slot reserves no WAL.
    /// @param flushed the WAL position of the source.
    boolean isLeftover(Lsn position, Lsn flushed) {
        hasAdvanced |= lastPosition != null && position.isAfter(lastPosition);
        boolean leftover = wasBehind && !hasAdvanced;
        lastPosition = position;
        wasBehind = position.isBefore(flushed);
        return leftover;
    }

    void dropped() {
        lastPosition = null;
        wasBehind = false;
        hasAdvanced = false;
    }
}
