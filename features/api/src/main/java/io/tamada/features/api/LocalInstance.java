package io.tamada.features.api;

import io.tamada.postgres.LinuxPostgresControl;
import io.tamada.postgres.server.InstanceProcesses;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;

/// Gives a feature access to the PostgreSQL server of this member. Only the HA loop starts, stops
/// and promotes the server; a feature requests these actions through the REST API.
///
/// @param sessions opens SQL connections.
/// @param inspectDirectory makes the HA loop see a change of the data directory at once.
public record LocalInstance(
        InstanceSettings settings,
        Sessions sessions,
        InstanceProcesses processes,
        Runnable inspectDirectory) {

    public static LocalInstance of(LinuxPostgresControl postgres) {
        return new LocalInstance(
                postgres.settings(),
                postgres.sessions(),
                postgres.processes(),
                postgres::inspectDirectory);
    }

    /// Connects to the server as the superuser, to install extensions.
    public SqlSession connectForExtensions(String database, Duration responseTimeout)
            throws SqlFailure {
        return SqlSession.forExtensions(
                sessions, settings.roles().superuser(), responseTimeout, database);
    }

    /// Connects to the server as the superuser.
    public SqlSession connect(String database, Duration responseTimeout) throws SqlFailure {
        return SqlSession.local(sessions, settings.roles().superuser(), responseTimeout, database);
    }
}
