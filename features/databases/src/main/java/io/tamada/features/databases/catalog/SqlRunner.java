package io.tamada.features.databases.catalog;

import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.List;

/// A superuser's session on the primary. Tests replace it to interrupt a change between any two
/// statements.
public interface SqlRunner extends AutoCloseable {

    void execute(String sql) throws SqlFailure;

    List<SqlRow> rows(String query, String... parameters) throws SqlFailure;

    @Override
    void close() throws SqlFailure;

    /// Returns the first column of a result.
    default List<String> column(String query, String... parameters) throws SqlFailure {
        return rows(query, parameters).stream().map(row -> row.text(1)).toList();
    }

    default boolean finds(String query, String... parameters) throws SqlFailure {
        return !rows(query, parameters).isEmpty();
    }

    /// Runs the statements in one transaction. After a failure, the session must be closed.
    default void transaction(List<String> statements) throws SqlFailure {
        execute("BEGIN");
        for (String statement : statements) {
            execute(statement);
        }
        execute("COMMIT");
    }

    /// Takes over a session. Its statements are kept out of the server's log, because they contain
    /// the verifiers of passwords, and its commits wait for the synchronous standbys. In a
    /// deadlock, the other session is the first to notice and to fail.
    static SqlRunner of(SqlSession session) throws SqlFailure {
        try {
            session.execute(
                    """
                    SET log_statement = none; SET log_min_duration_statement = -1;
                    SET log_min_duration_sample = -1; SET log_transaction_sample_rate = 0;
                    SET log_min_error_statement = panic; SET synchronous_commit = on;
                    SET search_path = pg_catalog, pg_temp; SET lock_timeout = '30s';
                    SET deadlock_timeout = '20s'\
                    """);
        } catch (SqlFailure failure) {
            session.close();
            throw failure;
        }
        return new SqlRunner() {
            @Override
            public void execute(String sql) throws SqlFailure {
                session.execute(sql);
            }

            @Override
            public List<SqlRow> rows(String query, String... parameters) throws SqlFailure {
                return session.rows(query, parameters);
            }

            @Override
            public void close() throws SqlFailure {
                session.close();
            }
        };
    }
}
