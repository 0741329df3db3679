package io.tamada.postgres.sql;

import io.tamada.core.postgres.Upstream;
import io.tamada.core.text.Quoting;
import io.tamada.platform.runtime.RequestThread;
import io.tamada.postgres.config.RewindPrivileges;
import io.tamada.postgres.operation.RoleProvision;
import io.tamada.postgres.server.ClientLogin;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.copy.CopyIn;
import org.postgresql.copy.CopyOut;
import org.postgresql.util.PasswordUtil;

/// A connection in autocommit mode, for one thread at a time.
public final class SqlSession implements AutoCloseable {

    private interface Connector {
        Connection open() throws SQLException;
    }

    private final Connection connection;

    private SqlSession(Connector connector) throws SqlFailure {
        try {
            this.connection = connector.open();
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    /// Connects to the member's own server.
    ///
    /// @param timeout applies to each response.
    public static SqlSession local(
            Sessions sessions, InstanceSettings.DatabaseRole role, Duration timeout)
            throws SqlFailure {
        return new SqlSession(() -> sessions.local(role, Sessions.SessionKind.ORDINARY, timeout));
    }

    /// Connects to the member's own server for work that is repeated all day. The server must be
    /// known to be running.
    public static SqlSession periodic(
            Sessions sessions, InstanceSettings.DatabaseRole role, Duration timeout)
            throws SqlFailure {
        return new SqlSession(() -> sessions.local(role, Sessions.SessionKind.PERIODIC, timeout));
    }

    /// Connects to one database of the member's own server.
    public static SqlSession local(
            Sessions sessions,
            InstanceSettings.DatabaseRole role,
            Duration timeout,
            String database)
            throws SqlFailure {
        return new SqlSession(
                () -> sessions.local(role, Sessions.SessionKind.ORDINARY, timeout, database));
    }

    /// Connects to one database of the member's own server, to install extensions.
    public static SqlSession forExtensions(
            Sessions sessions,
            InstanceSettings.DatabaseRole superuser,
            Duration timeout,
            String database)
            throws SqlFailure {
        var session =
                new SqlSession(() ->
                        sessions.local(
                                superuser,
                                Sessions.SessionKind.EXTENSION_SCRIPTS,
                                timeout,
                                database));
        try {
            session.execute("SET search_path = pg_catalog");
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }

    /// Connects to the member's own server without running login triggers or preloaded libraries.
    ///
    /// @param database null for the agent's own.
    public static SqlSession withoutUsersCode(
            Sessions sessions,
            InstanceSettings.DatabaseRole superuser,
            Duration timeout,
            @Nullable String database)
            throws SqlFailure {
        return new SqlSession(() ->
                sessions.local(
                        superuser, Sessions.SessionKind.WITHOUT_USERS_CODE, timeout, database));
    }

    /// Connects to the server of another member.
    public static SqlSession remote(
            Sessions sessions,
            Upstream server,
            InstanceSettings.DatabaseRole role,
            Duration timeout)
            throws SqlFailure {
        return new SqlSession(
                () -> sessions.remote(server, role, Sessions.SessionKind.ORDINARY, timeout));
    }

    /// Connects to one database of another member's server.
    public static SqlSession remote(
            Sessions sessions,
            Upstream server,
            InstanceSettings.DatabaseRole role,
            Duration timeout,
            String database)
            throws SqlFailure {
        return new SqlSession(() ->
                sessions.remote(server, role, Sessions.SessionKind.ORDINARY, timeout, database));
    }

    /// Connects as an ordinary client.
    public static SqlSession of(ClientLogin login, Duration timeout) throws SqlFailure {
        return new SqlSession(() -> login.open(timeout, /* isReplication= */ false));
    }

    /// Connects as an ordinary client, and runs no statement that a pooler could pass on to others.
    public static SqlSession unchanged(ClientLogin login) throws SqlFailure {
        return new SqlSession(() -> login.logIn(/* isReplication= */ false));
    }

    /// Opens a session that also accepts the commands for logical replication.
    public static SqlSession forReplication(ClientLogin login, Duration timeout) throws SqlFailure {
        return new SqlSession(() -> login.open(timeout, /* isReplication= */ true));
    }

    /// Connects to a temporary server that trusts the clients of its Unix socket.
    ///
    /// @param options the settings of the session, such as `-c statement_timeout=0`.
    public static SqlSession overSocket(
            Path directory,
            String port,
            String database,
            String user,
            String options,
            Duration timeout)
            throws SqlFailure {
        Properties properties = new Properties();
        properties.setProperty("user", user);
        properties.setProperty("sslmode", "disable");
        properties.setProperty("options", options);
        properties.setProperty("socketTimeout", Long.toString(timeout.toSeconds()));
        properties.setProperty("socketFactory", Sessions.UNIX_SOCKET_FACTORY);
        properties.setProperty(
                "socketFactoryArg", directory.resolve(".s.PGSQL." + port).toString());
        return new SqlSession(() -> Sessions.open("localhost", port, database, properties));
    }

    /// Returns what PostgreSQL stores for a password, so that a statement need not contain it.
    public static String scramVerifier(String password) {
        return PasswordUtil.encodeScramSha256(password.toCharArray());
    }

    /// Returns whether a value of `pg_authid.rolpassword` is a SCRAM verifier of this password.
    public static boolean isScramVerifierOf(String stored, String password) {
        String[] parts = stored.split("[$:]", -1);
        return stored.matches("SCRAM-SHA-256\\$[1-9][0-9]{0,5}:[A-Za-z0-9+/]{22}==\\$.*")
                && stored.equals(
                        PasswordUtil.encodeScramSha256(
                                password.toCharArray(),
                                Integer.parseInt(parts[1]),
                                Base64.getDecoder().decode(parts[2])));
    }

    /// Quotes a name for a statement.
    public static String identifier(String name) {
        return Quoting.identifier(name);
    }

    /// Quotes text for a statement, whatever the value of `standard_conforming_strings` is.
    public static String literal(String text) {
        return Quoting.escapeString(text);
    }

    public void execute(String sql) throws SqlFailure {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    /// Returns the first column of the first row, or null if it is NULL or there is no row.
    public @Nullable String value(String query) throws SqlFailure {
        try {
            return Sessions.one(connection, query);
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    /// Runs statements that can take long. If the thread is interrupted, they are canceled, and the
    /// session is closed.
    ///
    /// @return the first column of the first row; null if there is none.
    public @Nullable String runInterruptibly(String sql) throws SqlFailure, InterruptedException {
        return runInterruptibly(sql, 1);
    }

    /// Works like [#runInterruptibly(String)], but returns another column.
    public @Nullable String runInterruptibly(String sql, int column)
            throws SqlFailure, InterruptedException {
        FutureTask<Optional<String>> task =
                new FutureTask<>(() -> {
                    try (Statement statement = connection.createStatement()) {
                        return statement.execute(sql) && statement.getResultSet().next()
                                ? Optional.ofNullable(statement.getResultSet().getString(column))
                                : Optional.empty();
                    }
                });
        try {
            RequestThread.start("sql", task);
            return task.get().orElse(null);
        } catch (IOException refusal) {
            throw new SqlFailure(new SQLException(refusal.getMessage(), refusal));
        } catch (ExecutionException failure) {
            throw new SqlFailure(
                    failure.getCause() instanceof SQLException cause
                            ? cause
                            : new SQLException(failure.getCause()));
        } catch (InterruptedException interruption) {
            try {
                connection.unwrap(PGConnection.class).cancelQuery();
                connection.abort(Runnable::run);
            } catch (SQLException failure) {
                interruption.addSuppressed(failure);
            }
            throw interruption;
        }
    }

    /// Passes rows to another session, one at a time. After a failure, both sessions are unusable.
    ///
    /// @param output a `COPY ... TO STDOUT` for this session.
    /// @param input a `COPY ... FROM STDIN` for the other one.
    public void copyRows(String output, SqlSession target, String input) throws SqlFailure {
        try {
            CopyIn in = target.connection.unwrap(PGConnection.class).getCopyAPI().copyIn(input);
            CopyOut out = connection.unwrap(PGConnection.class).getCopyAPI().copyOut(output);
            for (byte[] row = out.readFromCopy(); row != null; row = out.readFromCopy()) {
                in.writeToCopy(row, 0, row.length);
            }
            var _ = in.endCopy();
        } catch (SQLException failure) {
            // A statement would wait forever for the end of a copy that is still active.
            for (Connection broken : List.of(connection, target.connection)) {
                try {
                    broken.abort(Runnable::run);
                } catch (SQLException other) {
                    failure.addSuppressed(other);
                }
            }
            throw new SqlFailure(failure);
        }
    }

    /// Returns the first column of all rows, none of which may be NULL.
    public List<String> column(String query, String... parameters) throws SqlFailure {
        return rows(query, parameters).stream().map(row -> row.text(1)).toList();
    }

    /// Runs a query that always returns one row.
    ///
    /// @param parameters the values of the question marks in the query.
    public SqlRow row(String query, String... parameters) throws SqlFailure {
        return rows(query, parameters).getFirst();
    }

    /// @param parameters the values of the question marks in the query.
    public List<SqlRow> rows(String query, String... parameters) throws SqlFailure {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            // A statement that is prepared on the server would return binary values.
            statement.unwrap(PGStatement.class).setPrepareThreshold(0);
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<SqlRow> result = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    List<Optional<String>> columns = new ArrayList<>();
                    for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                        columns.add(Optional.ofNullable(rows.getString(i)));
                    }
                    result.add(new SqlRow(columns));
                }
            }
            return result;
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    /// Creates one of the agent's own roles, or resets its password.
    public void provideRole(InstanceSettings.DatabaseRole role, String attributes)
            throws SqlFailure {
        try {
            RoleProvision.provide(connection, role, attributes);
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    /// Grants the privileges that `pg_rewind` needs.
    public void allowRewind(InstanceSettings.DatabaseRole role) throws SqlFailure {
        try {
            for (String grant : RewindPrivileges.grants(role)) {
                execute(grant);
            }
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }

    @Override
    public void close() throws SqlFailure {
        try {
            connection.close();
        } catch (SQLException failure) {
            throw new SqlFailure(failure);
        }
    }
}
