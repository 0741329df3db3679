package io.tamada.postgres.drill;

import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.operation.RoleProvision;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// A role without privileges and its table, for the time of one drill.
public final class DrillTable implements AutoCloseable {

    private static final String ROLE = "tamada_drill";
    private static final String DROP =
            "DROP TABLE IF EXISTS tamada_drill.writes; DROP SCHEMA IF EXISTS tamada_drill; DROP ROLE IF EXISTS tamada_drill";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Sessions sessions;
    private final List<Upstream> servers;
    private final InstanceSettings.DatabaseRole superuser;
    private final InstanceSettings.DatabaseRole role =
            InstanceSettings.DatabaseRole.of(ROLE, UUID.randomUUID().toString());

    /// @param servers of all members.
    public DrillTable(InstanceSettings settings, List<Upstream> servers) throws IOException {
        this.sessions = new Sessions(settings);
        this.servers = servers;
        this.superuser = settings.roles().superuser();
        try (Connection session = primary(servers, superuser);
                Statement statement = session.createStatement()) {
            statement.execute(DROP);
            RoleProvision.provide(session, role, "NOINHERIT");
            statement.execute(
                    """
                    CREATE SCHEMA tamada_drill; CREATE TABLE tamada_drill.writes (id uuid);
                    GRANT USAGE ON SCHEMA tamada_drill TO tamada_drill; GRANT INSERT ON tamada_drill.writes TO tamada_drill\
                    """);
        } catch (SQLException failure) {
            throw failed("created", failure);
        }
    }

    /// Opens a writer's session on the first server or pooler that routes to a primary.
    Connection connect(List<Upstream> places) throws SQLException {
        return primary(places, role);
    }

    private Connection primary(List<Upstream> places, InstanceSettings.DatabaseRole as)
            throws SQLException {
        SQLException last = new SQLException("no member is a primary");
        for (Upstream place : places) {
            try {
                Connection session =
                        sessions.remote(place, as, Sessions.SessionKind.ORDINARY, TIMEOUT);
                if ("f".equals(Sessions.one(session, "SELECT pg_is_in_recovery()"))) {
                    return session;
                }
                session.close();
            } catch (SQLException refused) {
                last = refused;
            }
        }
        throw last;
    }

    /// How many of these rows the primary lacks.
    int missing(Collection<String> ids) throws IOException {
        Set<String> missing = new HashSet<>(ids);
        try (Connection session = primary(servers, superuser);
                Statement statement = session.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id FROM tamada_drill.writes")) {
            while (rows.next()) {
                missing.remove(rows.getString(1));
            }
            return missing.size();
        } catch (SQLException failure) {
            throw failed("read", failure);
        }
    }

    @Override
    public void close() throws IOException {
        try (Connection session = primary(servers, superuser);
                Statement statement = session.createStatement()) {
            // Poolers keep sessions of the role, which would survive DROP ROLE.
            statement.execute(
                    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'tamada_drill';"
                            + DROP);
        } catch (SQLException failure) {
            throw failed("removed", failure);
        }
    }

    private static IOException failed(String what, SQLException failure) {
        return new IOException(
                "the schema %s cannot be %s: %s".formatted(ROLE, what, failure.getMessage()),
                failure);
    }
}
