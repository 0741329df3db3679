package io.tamada.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// The sessions that the standbys have on the primary.
public enum StandbySessions {
    HEARTBEATS("application_name = 'tamada' AND query = '' AND query_start IS NOT NULL"),
    REPLICATION("backend_type = 'walsender'");

    private final String condition;

    StandbySessions(String condition) {
        this.condition = condition;
    }

    /// Returns a numeric column of `pg_stat_activity` for these sessions, of which there must be
    /// one.
    public List<Long> select(String column, TestNode primary) {
        List<Long> values = new ArrayList<>();
        try (Connection session = Sql.connect(primary.postgresPort(), 5);
                Statement statement = session.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT %s FROM pg_stat_activity WHERE %s"
                                        .formatted(column, condition))) {
            while (rows.next()) {
                values.add(rows.getLong(1));
            }
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
        assertThat(values).as(name()).isNotEmpty();
        return values;
    }
}
