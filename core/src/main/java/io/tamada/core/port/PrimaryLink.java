package io.tamada.core.port;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import org.jspecify.annotations.Nullable;

/// Watches and cuts the connection of the local standby to the primary. No method blocks.
public interface PrimaryLink {

    /// Sends heartbeats to this server from now on, and wakes the HA loop when one is overdue.
    ///
    /// @param primary null to send none.
    /// @return null until this server has answered.
    @Nullable HeartbeatState watch(@Nullable Upstream primary);

    /// Stops the WAL receiver, and ignores every upstream until [#reattach] is called. The HA loop
    /// is woken when the detachment has a position. The call may be repeated until then.
    void detach();

    /// Allows an upstream again, without setting one.
    void reattach();

    Detachment detachment();
}
