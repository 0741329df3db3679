package io.tamada.postgres.pooler;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Runs the queries of a [ServerProbe] in a session of the poolers' role.
record SessionProbe(Connection session, HbaReader hba) implements ServerProbe {

    private static final String LOAD =
            "SELECT %s, count(*) FROM %s"
                    .formatted(ConnectionSlots.COLUMNS, ConnectionSlots.SESSIONS);

    private static final String LOCKED =
            """
            SELECT datname FROM pg_locks JOIN pg_database AS d ON (classid, objid) = (d.tableoid, d.oid)
            WHERE locktype = 'object' AND granted AND mode IN ('ShareLock', 'AccessExclusiveLock')\
            """;

    private static final String MAY_CONNECT =
            """
            SELECT FROM pg_roles AS r, pg_database AS d
            WHERE rolname = ? AND datname = ? AND rolcanlogin AND datallowconn AND has_database_privilege(r.oid, d.oid, 'CONNECT')\
            """;

    @Override
    public ServerLoad load() throws ProbeException {
        List<String> row = rows(LOAD).getFirst();
        return new ServerLoad(ConnectionSlots.of(row), Integer.parseInt(row.get(2)));
    }

    @Override
    public Set<String> databases() throws ProbeException {
        return rows("SELECT datname FROM pg_database WHERE datallowconn").stream()
                .map(List::getFirst)
                .collect(Collectors.toSet());
    }

    @Override
    public Set<String> lockedDatabases() throws ProbeException {
        return rows(LOCKED).stream().map(List::getFirst).collect(Collectors.toSet());
    }

    private List<List<String>> rows(String query) throws ProbeException {
        try {
            return PooledServer.rows(session, query);
        } catch (SQLException failure) {
            throw new ProbeException(failure);
        }
    }

    @Override
    public boolean mayConnect(String role, String database) throws ProbeException {
        try (PreparedStatement statement = session.prepareStatement(MAY_CONNECT)) {
            statement.setString(1, role);
            statement.setString(2, database);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next();
            }
        } catch (SQLException failure) {
            throw new ProbeException(failure);
        }
    }

    @Override
    public @Nullable ClientRules rules() throws ProbeException {
        try {
            return hba.readAsPooler(session);
        } catch (SQLException failure) {
            throw new ProbeException(failure);
        }
    }
}
