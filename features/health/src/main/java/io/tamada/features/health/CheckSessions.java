package io.tamada.features.health;

import io.tamada.features.api.LocalInstance;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Opens the sessions of the checks. Each is closed after a few statements.
///
/// `DROP DATABASE` and `CREATE DATABASE ... TEMPLATE` wait five seconds for other sessions to end.
/// A session in a user's database runs at most two queries, so it ends before that.
final class CheckSessions {

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

    /// The server also ends the session of an agent that is frozen, from PostgreSQL 14 on.
    private static final String LIMITS =
            """
            SET lock_timeout = '20ms'; SET statement_timeout = '2s';
            SELECT set_config('idle_session_timeout', '2s', false)
             WHERE current_setting('server_version_num')::int >= 140000\
            """;

    private CheckSessions() {}

    /// The session's `search_path` is `pg_catalog`, whatever the database or the role sets.
    ///
    /// @param database null for the agent's own.
    static SqlSession open(LocalInstance server, @Nullable String database) throws SqlFailure {
        SqlSession session =
                SqlSession.withoutUsersCode(
                        server.sessions(),
                        server.settings().roles().superuser(),
                        RESPONSE_TIMEOUT,
                        database);
        try {
            session.execute(LIMITS);
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }
}
