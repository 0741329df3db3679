package io.tamada.postgres.pooler;

import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Finds the transactions on the local server that a planned stop would abort.
public record LongTransactions(InstanceSettings settings, Sessions sessions) {

    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private static final String QUERY =
            """
            SELECT pid, concat('pid ', pid, ' of ', usename, ' in ', datname, ' (',
                               nullif(application_name, '') || ', ', state, ', for ',
                               round(extract(epoch FROM now() - xact_start)), ' s)')
              FROM pg_catalog.pg_stat_activity
             WHERE backend_type = 'client backend' AND application_name <> 'tamada'
               AND now() - xact_start > ? * interval '1 ms'
             ORDER BY xact_start
            """;

    /// @param description the process, user, database, application, state and age.
    public record Transaction(long pid, String description) {}

    /// The open transactions that are older than `age`, the oldest first. The list is empty if the
    /// server does not answer.
    @SuppressWarnings("MixedMutabilityReturnType")
    public List<Transaction> olderThan(Duration age) {
        List<Transaction> found = new ArrayList<>();
        try (Connection session =
                        sessions.local(
                                settings.roles().superuser(),
                                Sessions.SessionKind.ORDINARY,
                                QUERY_TIMEOUT);
                PreparedStatement query = session.prepareStatement(QUERY)) {
            query.setLong(1, age.toMillis());
            try (ResultSet rows = query.executeQuery()) {
                while (rows.next()) {
                    found.add(new Transaction(rows.getLong(1), rows.getString(2)));
                }
            }
            return found;
        } catch (SQLException unanswered) {
            return List.of();
        }
    }
}
