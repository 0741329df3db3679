package io.tamada.postgres.pooler;

import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Queries to the server that a pooler points at.
public interface ServerProbe {

    ServerLoad load() throws SQLException;

    /// The databases that accept connections.
    Set<String> databases() throws SQLException;

    /// Whether the role exists, may log in, and has the CONNECT privilege on the database.
    boolean mayConnect(String role, String database) throws SQLException;

    /// Returns null if the server's rules are not known.
    @Nullable ClientRules rules() throws SQLException;
}
