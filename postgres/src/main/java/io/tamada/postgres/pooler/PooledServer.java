package io.tamada.postgres.pooler;

import io.tamada.core.postgres.ClientGate;
import io.tamada.postgres.config.GatedHba;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.PostgresSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Questions to the local server on behalf of the poolers.
public record PooledServer(PostgresSettings settings, Sessions sessions) {

    static final Duration PATIENCE = Duration.ofSeconds(3);

    /// One row for each database and user of each line; a group stands for its members.
    private static final String RULES =
            """
        SELECT type, d, coalesce(rolname, u), address, netmask,
               CASE WHEN options IS NULL THEN auth_method ELSE 'other' END
        FROM pg_hba_file_rules() WITH ORDINALITY CROSS JOIN unnest(database) AS d CROSS JOIN unnest(user_name) AS u
        LEFT JOIN pg_roles ON rolcanlogin AND pg_has_role(oid, (SELECT oid FROM pg_roles WHERE '+' || rolname = u), 'MEMBER')
        ORDER BY ordinality, 2, 3""";

    /// How clients get in.
    ///
    /// @param database the agent's own.
    /// @param tls null without TLS.
    /// @param connections how many ordinary clients the server takes.
    public record Access(
            List<HbaRule> rules, String database, @Nullable Tls tls, int connections) {}

    /// The server's files.
    ///
    /// @param authority its `ssl_ca_file`, or else its certificate.
    public record Tls(Path certificate, Path key, Path authority) {}

    /// Null while `pg_hba.conf` is not what counts for clients: behind the gate, or with a mistake.
    public @Nullable Access access() throws IOException {
        try (Connection session = session(null)) {
            List<String> row =
                    rows(
                                    session,
                                    """
                SELECT current_setting('tamada.client_gate', true), current_setting('ssl'),
                       current_setting('ssl_cert_file'), current_setting('ssl_key_file'),
                       coalesce(nullif(current_setting('ssl_ca_file'), ''), current_setting('ssl_cert_file')),
                       current_setting('max_connections')::int - current_setting('superuser_reserved_connections')::int,
                       EXISTS (SELECT FROM pg_hba_file_rules WHERE type IS NULL)""")
                            .getFirst();
            if (GatedHba.gateOf(row.get(0)) == ClientGate.SHUT || row.get(6).equals("t")) {
                return null;
            }
            Path data = settings.dataDirectory();
            return new Access(
                    rows(session, RULES).stream()
                            .map(
                                    r ->
                                            new HbaRule(
                                                    r.get(0), r.get(1), r.get(2), r.get(3),
                                                    r.get(4), r.get(5)))
                            .toList(),
                    session.getCatalog(),
                    row.get(1).equals("on")
                            ? new Tls(
                                    data.resolve(row.get(2)),
                                    data.resolve(row.get(3)),
                                    data.resolve(row.get(4)))
                            : null,
                    Integer.parseInt(row.get(5)));
        } catch (SQLException failure) {
            throw new IOException(
                    "the server's rules for clients cannot be read: " + failure.getMessage(),
                    failure);
        }
    }

    Connection session(@Nullable String database) throws SQLException {
        return sessions.local(
                settings.roles().superuser(), Sessions.Kind.ORDINARY, PATIENCE, database);
    }

    /// NULL is empty.
    static List<List<String>> rows(Connection session, String query) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        try (Statement statement = session.createStatement();
                ResultSet found = statement.executeQuery(query)) {
            while (found.next()) {
                List<String> row = new ArrayList<>();
                for (int column = 1; column <= found.getMetaData().getColumnCount(); column++) {
                    row.add(Objects.requireNonNullElse(found.getString(column), ""));
                }
                rows.add(row);
            }
        }
        return rows;
    }
}
