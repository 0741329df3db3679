package io.tamada.features.upgrade;

import io.tamada.features.logical.ExtensionScripts;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Analyzes the databases of the upgraded primary, and updates their extensions. An object that
/// fails does not keep the others from being processed. The results name it without the server's
/// message, which can quote a row.
record DatabaseMaintenance(UpgradeSite site) {

    /// `pg_upgrade` carries the optimizer statistics over from this version on.
    private static final int FIRST_THAT_KEEPS_STATISTICS = 18;

    private static final int MAX_NAMES = 8;

    private static final String TABLES =
            """
            SELECT c.oid::pg_catalog.regclass, pg_catalog.string_agg(pg_catalog.quote_ident(attname), ', ')
            FROM pg_catalog.pg_class c JOIN pg_catalog.pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped
            WHERE relkind IN ('r', 'm', 'p') AND relpersistence <> 't' GROUP BY c.oid ORDER BY c.oid
            """;
    private static final String OUTDATED =
            "SELECT name FROM pg_catalog.pg_available_extensions WHERE installed_version <> default_version";

    /// Work in one database, which returns the objects for which it has failed.
    private interface DatabaseWork {
        List<String> run(SqlSession session) throws SqlFailure, InterruptedException;
    }

    /// The first pass reads only a few rows of each table, so that queries get usable plans soon.
    StepCheck analyze(int major) throws SqlFailure, InterruptedException {
        if (major < FIRST_THAT_KEEPS_STATISTICS) {
            var _ =
                    inEveryDatabase(session -> {
                        session.execute("SET default_statistics_target = 1");
                        return analyze(session);
                    });
        }
        List<String> failed = inEveryDatabase(DatabaseMaintenance::analyze);
        return failed.isEmpty()
                ? StepCheck.done("All databases have been analyzed.")
                : StepCheck.skip(
                        "ANALYZE has failed for %s. Run it yourself to see the error. All other tables have been analyzed."
                                .formatted(names(failed)));
    }

    private static List<String> analyze(SqlSession session)
            throws SqlFailure, InterruptedException {
        List<String> failed = new ArrayList<>();
        if (!succeeds(session, "ANALYZE")) {
            try (var cursor = new SqlCursor(session, TABLES)) {
                for (var tables = cursor.fetch(); !tables.isEmpty(); tables = cursor.fetch()) {
                    for (SqlRow table : tables) {
                        if (!succeeds(session, "ANALYZE " + table.text(1))) {
                            failed.add(table.text(1));
                            // A list of columns omits the expressions of indexes, which are the
                            // usual
                            // cause.
                            var _ =
                                    succeeds(
                                            session,
                                            "ANALYZE %s (%s)"
                                                    .formatted(table.text(1), table.text(2)));
                        }
                    }
                }
            }
        }
        return failed;
    }

    StepCheck updateExtensions() throws SqlFailure, InterruptedException {
        SortedSet<String> updated = new TreeSet<>();
        List<String> failed =
                inEveryDatabase(session -> {
                    List<String> left = new ArrayList<>();
                    for (String name : session.column(OUTDATED)) {
                        boolean isUpdated = succeeds(session, ExtensionScripts.update(name));
                        (isUpdated ? updated : left).add(name);
                    }
                    return left;
                });
        if (!failed.isEmpty()) {
            return StepCheck.skip(
                    "ALTER EXTENSION ... UPDATE has failed for %s. Run it yourself to see the error. All other extensions are up to date."
                            .formatted(names(failed)));
        }
        return StepCheck.done(
                updated.isEmpty()
                        ? "No extension needs an update."
                        : "Updated %s.".formatted(String.join(", ", updated)));
    }

    private List<String> inEveryDatabase(DatabaseWork work)
            throws SqlFailure, InterruptedException {
        List<String> failed = new ArrayList<>();
        for (String database : site.databases()) {
            try (SqlSession session = site.connect(database)) {
                // In strict synchronous mode, no standby confirms commits yet.
                session.execute(
                        "SET synchronous_commit = local; SET default_transaction_read_only = off");
                work.run(session)
                        .forEach(name ->
                                failed.add("%s in the database %s".formatted(name, database)));
            } catch (SqlFailure failure) {
                // This throws if the server itself is down, so that the step is repeated.
                site.connect().close();
                failed.add("the database " + database);
            }
        }
        return failed;
    }

    /// @throws SqlFailure if the session has ended.
    private static boolean succeeds(SqlSession session, String statement)
            throws SqlFailure, InterruptedException {
        try {
            var _ = session.runInterruptibly(statement);
            return true;
        } catch (SqlFailure failure) {
            session.execute("SELECT");
            return false;
        }
    }

    private static String names(List<String> all) {
        return all.size() <= MAX_NAMES
                ? String.join(", ", all)
                : "%s and %d more"
                        .formatted(
                                String.join(", ", all.subList(0, MAX_NAMES)),
                                all.size() - MAX_NAMES);
    }
}
