package io.tamada.postgres.pooler;

import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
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

/// Queries the local server on behalf of the poolers.
public record PooledServer(InstanceSettings settings, Sessions sessions) {

    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// Describes how clients connect.
    ///
    /// @param database the database that the agent uses.
    /// @param tls null without TLS.
    public record ServerAccess(
            ClientRules rules, String database, @Nullable ServerTls tls, ConnectionSlots slots) {}

    /// The server's TLS settings.
    ///
    /// @param caFile its `ssl_ca_file`; null if it has none.
    /// @param needsVersion13 whether it refuses TLS 1.2.
    public record ServerTls(
            Path certificate, Path key, @Nullable Path caFile, boolean needsVersion13) {}

    /// Returns null until the reader has seen a `pg_hba.conf` that is in effect for clients.
    public @Nullable ServerAccess access(HbaReader hba) throws IOException {
        try (Connection session = session(null)) {
            ClientRules rules = hba.readAsSuperuser(session);
            if (rules == null) {
                return null;
            }
            List<String> row =
                    rows(
                                    session,
                                    """
                                    SELECT current_setting('ssl'), current_setting('ssl_cert_file'), current_setting('ssl_key_file'),
                                           current_setting('ssl_ca_file'), current_setting('ssl_min_protocol_version'),
                                    """
                                            + ConnectionSlots.COLUMNS)
                            .getFirst();
            Path data = settings.dataDirectory();
            return new ServerAccess(
                    rules,
                    session.getCatalog(),
                    row.get(0).equals("on")
                            ? new ServerTls(
                                    data.resolve(row.get(1)),
                                    data.resolve(row.get(2)),
                                    row.get(3).isEmpty() ? null : data.resolve(row.get(3)),
                                    row.get(4).equals("TLSv1.3"))
                            : null,
                    ConnectionSlots.of(row.subList(5, 7)));
        } catch (SQLException failure) {
            throw new IOException(
                    "cannot read the server's client authentication rules: " + failure.getMessage(),
                    failure);
        }
    }

    Connection session(@Nullable String database) throws SQLException {
        return sessions.local(
                settings.roles().superuser(), Sessions.SessionKind.PERIODIC, TIMEOUT, database);
    }

    /// Returns NULL values as empty strings.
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
