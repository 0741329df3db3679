package io.tamada.postgres.server;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Lsn;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Reads replication slots on the cluster that a standby cluster follows. PostgreSQL 13 and 14 lack
/// `READ_REPLICATION_SLOT`, so an ordinary session reads `pg_replication_slots` there.
final class SourceSlots {

    private static final int FIRST_WITH_READ_REPLICATION_SLOT = 15;

    /// Each refused login is an error in the log of the source, so it is repeated rarely.
    private static final Duration REFUSED_LOGIN_INTERVAL = Duration.ofMinutes(5);

    /// The role lacks the `CONNECT` privilege.
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final String QUERY =
            "SELECT slot_type, restart_lsn::text FROM pg_catalog.pg_replication_slots"
                    + " WHERE slot_name = ?";

    private record Refusal(Upstream server, SQLException failure, Deadline nextAttempt) {}

    private final Sessions sessions;
    private final Duration timeout;
    private @Nullable Refusal refusal;

    SourceSlots(Sessions sessions, Duration timeout) {
        this.sessions = sessions;
        this.timeout = timeout;
    }

    /// @param major the PostgreSQL version of the server.
    /// @param replication a statement of a replication connection to the server.
    /// @return the slot's `restart_lsn`; zero if it reserves no WAL; null if there is no such slot.
    /// @throws SQLException if it is not known whether the slot exists.
    @Nullable Lsn position(
            Upstream server, DatabaseRole role, int major, Statement replication, String slot)
            throws SQLException {
        if (major >= FIRST_WITH_READ_REPLICATION_SLOT) {
            try (ResultSet row = replication.executeQuery("READ_REPLICATION_SLOT " + slot)) {
                return position(row);
            }
        }
        try (Connection connection = connect(server, role);
                PreparedStatement query = connection.prepareStatement(QUERY)) {
            query.setString(1, slot);
            try (ResultSet row = query.executeQuery()) {
                return position(row);
            }
        }
    }

    private Connection connect(Upstream server, DatabaseRole role) throws SQLException {
        if (refusal != null
                && refusal.server().equals(server)
                && !refusal.nextAttempt().hasPassed()) {
            throw refusal.failure();
        }
        try {
            return sessions.remote(server, role, SessionKind.ORDINARY, timeout);
        } catch (SQLException failure) {
            if (Sessions.isVerdict(failure)
                    || Sessions.state(failure).equals(INSUFFICIENT_PRIVILEGE)) {
                refusal = new Refusal(server, failure, Deadline.after(REFUSED_LOGIN_INTERVAL));
            }
            throw failure;
        }
    }

    private static @Nullable Lsn position(ResultSet row) throws SQLException {
        if (!row.next() || row.getString("slot_type") == null) {
            return null;
        }
        String position = row.getString("restart_lsn");
        return position == null ? Lsn.ZERO : Lsn.parse(position);
    }
}
