package io.tamada.core.takeover;

import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// Whether the local standby is kept from connecting to any upstream server.
///
/// @param active whether it is. This state survives restarts of the agent and of the server.
/// @param position the end of the standby's WAL; null until its WAL receiver is known to be gone.
public record Detachment(boolean active, @Nullable Lsn position) {

    public static final Detachment NONE = new Detachment(false, null);
    public static final Detachment UNCONFIRMED = new Detachment(true, null);
}
