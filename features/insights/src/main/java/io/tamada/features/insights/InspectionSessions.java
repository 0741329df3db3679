package io.tamada.features.insights;

import io.tamada.features.api.LocalInstance;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;

/// Opens the sessions in which this feature reads the statistics of the local server.
final class InspectionSessions {

    private static final Duration STATEMENT_TIMEOUT = Duration.ofSeconds(5);

    private InspectionSessions() {}

    /// The server cancels a slow statement itself, so that an abandoned one does not keep running.
    static SqlSession open(LocalInstance server) throws SqlFailure {
        SqlSession session =
                SqlSession.local(
                        server.sessions(),
                        server.settings().roles().superuser(),
                        STATEMENT_TIMEOUT.plusSeconds(1));
        try {
            session.execute("SET statement_timeout = " + STATEMENT_TIMEOUT.toMillis());
            return session;
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
    }
}
