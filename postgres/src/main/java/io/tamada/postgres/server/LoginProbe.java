package io.tamada.postgres.server;

import io.tamada.core.postgres.LoginFailure.Remedy;
import io.tamada.core.wal.Lsn;
import io.tamada.postgres.settings.InstanceSettings;
import java.net.SocketTimeoutException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Logs in to the local server once, as a new client would. The agent's status session stays open,
/// so it does not notice when only new logins fail. For one thread.
final class LoginProbe {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A failure counts only if it also happens in this database.
    private static final String SECOND_DATABASE = "template1";

    private static final String TOO_MANY_CONNECTIONS = "53300";

    /// Reads no catalog table and takes no lock that the status query may be waiting for.
    private static final String ROLE =
            "SELECT pg_catalog.pg_is_in_recovery(), pg_catalog.pg_last_wal_replay_lsn()";

    /// Whether this session had to leave out preloaded libraries that every other session loads.
    private static final String LIBRARIES_AFFECT_ALL =
            """
            SELECT pg_catalog.current_setting('session_preload_libraries') = ''
               AND pg_catalog.current_setting('local_preload_libraries') = ''
               AND EXISTS (SELECT FROM pg_catalog.pg_file_settings
                            WHERE name ~* '^(session|local)_preload_libraries$' AND setting <> '')
               AND NOT EXISTS (SELECT FROM pg_catalog.pg_db_role_setting, pg_catalog.unnest(setconfig) one
                                WHERE one ~* '^(session|local)_preload_libraries=')
            """;

    /// The source files of PostgreSQL's dynamic shared memory. Unlike the message, they are not
    /// translated.
    private static final Set<String> SHARED_MEMORY_SOURCES = Set.of("dsa.c", "dsm.c", "dsm_impl.c");

    sealed interface LoginProbeResult {

        record Works(boolean inRecovery, @Nullable Lsn replayed) implements LoginProbeResult {}

        record Fails(Remedy remedy, String reason) implements LoginProbeResult {}

        /// The server has no free connection slot, which says nothing about logins that are under
        /// way.
        record Full() implements LoginProbeResult {}

        /// The login has timed out while it was waiting for an overloaded machine.
        record Slow() implements LoginProbeResult {}

        /// The attempt failed for a reason that other clients need not share, such as a password.
        record Inconclusive() implements LoginProbeResult {}
    }

    private final InstanceSettings settings;
    private final Sessions sessions;
    private final InstanceProcesses processes;

    /// The database of the last successful login, which need not be the configured one.
    private @Nullable String database;

    LoginProbe(InstanceSettings settings, Sessions sessions, InstanceProcesses processes) {
        this.settings = settings;
        this.sessions = sessions;
        this.processes = processes;
    }

    LoginProbeResult check() {
        LoginProbeResult first = attempt(database);
        if (first instanceof LoginProbeResult.Inconclusive) {
            database = null;
        }
        if (!(first instanceof LoginProbeResult.Fails fails)) {
            return first;
        }
        LoginProbeResult second = attempt(SECOND_DATABASE);
        return second instanceof LoginProbeResult.Works || second instanceof LoginProbeResult.Slow
                ? second
                : withoutUsersCode(fails);
    }

    /// Whether a full server still gets as far as checking a login. Logins that hang behind a lock
    /// also fill every slot.
    boolean isOnlyFull() {
        return sessions.checksLogins(settings.roles().superuser(), TIMEOUT);
    }

    private LoginProbeResult attempt(@Nullable String name) {
        try (Connection connection = sessions.forLoginCheck(TIMEOUT, name);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(ROLE)) {
            row.next();
            String replayed = row.getString(2);
            if (name == null) {
                database = connection.getCatalog();
            }
            return new LoginProbeResult.Works(
                    row.getBoolean(1), replayed == null ? null : Lsn.parse(replayed));
        } catch (SQLException failure) {
            boolean isOnlySlow =
                    Sessions.isCausedBy(failure, List.of(SocketTimeoutException.class))
                            && LoginActivity.isDelayedByLoad(processes.find());
            return isOnlySlow ? new LoginProbeResult.Slow() : classify(failure);
        }
    }

    /// If the agent gets in without preloaded libraries and login triggers, the server itself is
    /// sound, and the failure may be limited to one role or database.
    private LoginProbeResult withoutUsersCode(LoginProbeResult.Fails failure) {
        try (Connection connection =
                sessions.local(
                        settings.roles().superuser(),
                        Sessions.SessionKind.ORDINARY,
                        LocalProbe.RESPONSE_TIMEOUT)) {
            return "t".equals(Sessions.one(connection, LIBRARIES_AFFECT_ALL))
                    ? new LoginProbeResult.Fails(Remedy.NONE, failure.reason())
                    : new LoginProbeResult.Inconclusive();
        } catch (SQLException alsoFails) {
            return failure;
        }
    }

    static LoginProbeResult classify(SQLException failure) {
        if (Sessions.isCausedBy(failure, List.of(SocketTimeoutException.class))) {
            return new LoginProbeResult.Fails(
                    Remedy.NONE, "no response within " + TIMEOUT.toSeconds() + " s");
        }
        String state = Sessions.state(failure);
        if (state.equals(TOO_MANY_CONNECTIONS)) {
            return new LoginProbeResult.Full();
        }
        ServerErrorMessage error =
                failure instanceof PSQLException fromServer
                        ? fromServer.getServerErrorMessage()
                        : null;
        if (error == null) {
            return new LoginProbeResult.Inconclusive();
        }
        String reason = String.valueOf(error.getMessage());
        // Class 53 is "insufficient resources", which a restart would relieve only for a moment.
        if (state.startsWith("53")) {
            return new LoginProbeResult.Fails(Remedy.NONE, reason);
        }
        if (SHARED_MEMORY_SOURCES.contains(String.valueOf(error.getFile()))) {
            return new LoginProbeResult.Fails(Remedy.RESTART, reason);
        }
        // System errors, corruption, and "insufficient privilege", which for a superuser means a
        // file.
        if (state.startsWith("58") || Set.of("XX001", "XX002", "42501").contains(state)) {
            return new LoginProbeResult.Fails(Remedy.FAILOVER, reason);
        }
        return state.startsWith("XX")
                ? new LoginProbeResult.Fails(Remedy.NONE, reason)
                : new LoginProbeResult.Inconclusive();
    }
}
