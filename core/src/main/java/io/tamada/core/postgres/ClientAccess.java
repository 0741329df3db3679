package io.tamada.core.postgres;

import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// What new clients experience, where the status query does not show it. For health checks only:
/// the WAL positions in it may be old, and must never decide an election.
///
/// @param serving set while the status query is slow or gets no connection slot; otherwise null.
/// @param failure null while logins work.
public record ClientAccess(@Nullable Serving serving, @Nullable LoginFailure failure) {

    public static final ClientAccess USUAL = new ClientAccess(null, null);

    /// @param lastStatus the last answer to the status query.
    /// @param confirmedAt when the server was last known to serve clients in that role.
    public record Serving(ServerStatus lastStatus, Monotonic confirmedAt) {}

    /// The last status, if it has been confirmed recently; otherwise null.
    public @Nullable ServerStatus confirmedStatus(Monotonic now) {
        return serving != null && now.isBefore(serving.confirmedAt().plus(ProbeResultHolder.FRESH))
                ? serving.lastStatus()
                : null;
    }
}
