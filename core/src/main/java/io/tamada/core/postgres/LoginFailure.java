package io.tamada.core.postgres;

import io.tamada.core.time.Monotonic;

/// The server runs, but every new login fails or hangs. A server that has only run out of
/// connection slots, or that rejects only the agent, does not have a login failure.
///
/// @param reason the server's error message.
/// @param since when the first failed login began.
public record LoginFailure(Remedy remedy, String reason, Monotonic since) {

    /// What is expected to let clients log in again.
    public enum Remedy {
        /// The server has lost shared memory, which a start creates again.
        RESTART,
        /// Files of this server are missing, unreadable or damaged.
        FAILOVER,
        /// The cause is the configuration, the load or a lock, which another server may share.
        NONE
    }
}
