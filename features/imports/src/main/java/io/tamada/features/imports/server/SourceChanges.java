package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the import's own DDL in the source, so that the applications hardly wait for it, and the
/// source's event triggers work as they do for any migration.
///
/// @param source a session in the source.
public record SourceChanges(ImportPlan plan, SqlSession source) {

    /// While this setting has the name of the import, its block lets writes pass.
    static final String MARK = "tamada.import";

    private static final int ATTEMPTS = 3;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    /// Another attempt can succeed when a transaction in the source has ended.
    public static final class SourceInUse extends IOException {
        private static final long serialVersionUID = 1;

        SourceInUse(String object) {
            super(
                    "A long transaction in the source uses %s. Wait until it has ended."
                            .formatted(object));
        }
    }

    /// An event trigger can need the search path, and can write to a table.
    private String asMigration(String statements) {
        return "SELECT set_config('%s', '%s', true), set_config('search_path', %s, true); %s"
                .formatted(
                        MARK,
                        plan.name(),
                        SqlSession.literal(plan.searchPath() + ", public"),
                        statements);
    }

    /// Runs statements in one transaction.
    void run(String statements) throws SqlFailure, InterruptedException {
        var _ = source.runInterruptibly(asMigration(statements));
    }

    /// Runs statements that make the users of a table wait, for at most half a second.
    void alter(String table, String statements)
            throws IOException, SqlFailure, InterruptedException {
        // The first lock ends an autovacuum, and does not make the writers wait meanwhile.
        retry(
                ATTEMPTS,
                "the table " + table,
                "SET LOCAL lock_timeout = '3s'; LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE"
                        .formatted(table),
                statements);
    }

    /// Drops objects of the import, which a running dump of the source can have locked.
    void drop(String statements) throws IOException, SqlFailure, InterruptedException {
        retry(1, "the schema " + plan.name(), "", statements);
    }

    private void retry(int attempts, String object, String preparation, String statements)
            throws IOException, SqlFailure, InterruptedException {
        for (int attempt = 1; attempt <= attempts; attempt++) {
            Thread.sleep(attempt == 1 ? Duration.ZERO : RETRY_INTERVAL);
            try {
                var _ =
                        source.runInterruptibly(
                                "BEGIN; %s; SET LOCAL lock_timeout = '500ms'; %s; COMMIT"
                                        .formatted(preparation, asMigration(statements)));
                return;
            } catch (SqlFailure failure) {
                source.execute("ROLLBACK");
                if (!failure.state().equals(LOCK_NOT_AVAILABLE)) {
                    throw failure;
                }
            }
        }
        throw new SourceInUse(object);
    }

    /// Returns the statements after which any role can dump the import's schema, and the owner of
    /// the database can restore that dump. A superuser keeps its objects, because their owner could
    /// make it run code.
    ///
    /// @param objects each with its kind, such as `TABLE s.t`.
    String sharing(String... objects) throws SqlFailure {
        String grants =
                "GRANT USAGE ON SCHEMA %1$s TO PUBLIC; GRANT SELECT ON ALL TABLES IN SCHEMA %1$s TO PUBLIC; GRANT SELECT ON ALL SEQUENCES IN SCHEMA %1$s TO PUBLIC"
                        .formatted(plan.name());
        String owner =
                source.value(
                        """
                        SELECT datdba::regrole::text FROM pg_database WHERE datname = current_database() AND pg_has_role(datdba, 'USAGE')
                          AND has_database_privilege(datdba, oid, 'CREATE') AND NOT current_setting('is_superuser')::bool
                        """);
        return owner == null
                ? grants
                : Stream.concat(Stream.of("SCHEMA " + plan.name()), Stream.of(objects))
                        .map(it -> "ALTER %s OWNER TO %s; ".formatted(it, owner))
                        .collect(Collectors.joining("", "", grants));
    }
}
