package io.tamada.features.pooler;

import io.tamada.postgres.pooler.PoolerRole;
import java.util.Map;

/// One row of `SHOW POOLS`: the clients and server connections of one user in one database.
///
/// @param clients all connected clients, including idle and waiting ones.
/// @param waiting clients that wait for a server connection.
/// @param active server connections that serve a client.
/// @param connected server connections that have logged in, including the active ones.
/// @param connecting server connections that are still logging in.
/// @param cancels cancel requests that wait to be forwarded.
/// @param longestWaitSeconds how long the oldest waiting client has waited.
record PoolUsage(
        String database,
        String user,
        int clients,
        int waiting,
        int active,
        int connected,
        int connecting,
        int cancels,
        int longestWaitSeconds) {

    static PoolUsage of(Map<String, String> row) {
        return new PoolUsage(
                row.getOrDefault("database", ""),
                row.getOrDefault("user", ""),
                sum(row, "cl_active", "cl_waiting"),
                sum(row, "cl_waiting"),
                sum(row, "sv_active"),
                sum(row, "sv_active", "sv_being_canceled", "sv_idle", "sv_used", "sv_tested"),
                sum(row, "sv_login"),
                // The second name is that of releases before 1.18.
                sum(row, "cl_waiting_cancel_req", "cl_cancel_req"),
                sum(row, "maxwait"));
    }

    private static int sum(Map<String, String> row, String... columns) {
        int sum = 0;
        for (String column : columns) {
            sum += Integer.parseInt(row.getOrDefault(column, "0"));
        }
        return sum;
    }

    /// The server connections that the pool could use at this moment.
    int demand() {
        return active + waiting;
    }

    /// The connection slots that the pool takes on the server.
    int slots() {
        return connected + connecting;
    }

    /// Whether the pooler uses this pool to look up passwords.
    boolean isForLookups() {
        return user.equals(PoolerRole.NAME);
    }

    boolean isInUse() {
        return clients > 0 || slots() > 0;
    }
}
