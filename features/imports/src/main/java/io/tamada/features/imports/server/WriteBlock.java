package io.tamada.features.imports.server;

import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.logical.CopyScope;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;

/// Makes the source reject writes, with the rights of the tables' owner.
///
/// Each table gets a trigger that fails while a sequence is not zero. A read-only default would not
/// do, because some drivers begin every transaction with `READ WRITE`. The triggers are created
/// beforehand, one at a time, so that the block itself takes one statement. A statement locks its
/// table before the trigger fires, so whoever has passed the trigger can be found in `pg_locks`.
///
/// @param source a session in the source.
public record WriteBlock(ImportPlan plan, SqlSession source) {

    /// A transaction that was writing when the block began gets this time to commit, and then this
    /// time to exit.
    private static final Duration WRITER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    /// Selects the tables that get a trigger.
    public static String tables(CopyScope scope) {
        return "SELECT c.oid, relowner FROM pg_class AS c WHERE relkind IN ('r', 'p') AND %s AND c.oid NOT IN (SELECT unnest(extconfig) FROM pg_extension)"
                .formatted(scope.relations());
    }

    private String blockedTables() {
        return "SELECT tgrelid FROM pg_trigger WHERE tgname = '%s'".formatted(plan.name());
    }

    /// Creates the triggers that are missing. They do not reject anything yet.
    public void prepare() throws IOException, SqlFailure, InterruptedException {
        var changes = new SourceChanges(plan, source);
        changes.run(
                "CREATE SCHEMA IF NOT EXISTS %1$s; CREATE SEQUENCE IF NOT EXISTS %1$s.block MINVALUE 0; %2$s"
                        .formatted(
                                plan.name(),
                                changes.sharing("SEQUENCE %s.block".formatted(plan.name()))));
        // In a database that was restored from a dump, the sequence has another OID, and no effect.
        String body =
                """
                BEGIN
                  IF last_value <> 0 AND tableoid = %s AND current_setting('%s', true) IS DISTINCT FROM '%s' FROM %3$s.block THEN
                    RAISE read_only_sql_transaction USING MESSAGE = 'this database has been moved to another server, and accepts no writes', HINT = %4$s;
                  END IF;
                  RETURN NULL;
                END\
                """
                        .formatted(
                                source.row(
                                                "SELECT '%s.block'::regclass::oid"
                                                        .formatted(plan.name()))
                                        .text(1),
                                SourceChanges.MARK,
                                plan.name(),
                                SqlSession.literal(
                                        "To accept writes here again, run: " + plan.reopening()));
        changes.run(
                "CREATE OR REPLACE FUNCTION %s.reject() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS %s; %s"
                        .formatted(
                                plan.name(),
                                SqlSession.literal(body),
                                changes.sharing("FUNCTION %s.reject()".formatted(plan.name()))));
        forEach(
                "SELECT oid::regclass::text FROM (%s) AS t WHERE oid NOT IN (%s)"
                        .formatted(tables(plan.scope()), blockedTables()),
                "CREATE TRIGGER %2$s BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %1$s EXECUTE FUNCTION %2$s.reject(); ALTER TABLE ONLY %1$s ENABLE ALWAYS TRIGGER %2$s");
    }

    /// Removes the triggers.
    public void remove() throws IOException, SqlFailure, InterruptedException {
        forEach(
                "SELECT tgrelid::regclass::text FROM (%s) AS t".formatted(blockedTables()),
                "DROP TRIGGER IF EXISTS %2$s ON %1$s");
    }

    private void forEach(String tables, String statement)
            throws IOException, SqlFailure, InterruptedException {
        try (var cursor = new SqlCursor(source, tables)) {
            for (var rows = cursor.fetch(); !rows.isEmpty(); rows = cursor.fetch()) {
                for (SqlRow row : rows) {
                    new SourceChanges(plan, source)
                            .alter(
                                    row.text(1),
                                    String.format(
                                            Locale.ROOT, statement, row.text(1), plan.name()));
                }
            }
        }
    }

    /// Returns the number of the block that is in effect, or 0 if the source accepts writes.
    public long current() throws SqlFailure {
        return source.value("SELECT to_regclass('%s.block')".formatted(plan.name())) == null
                ? 0
                : source.row("SELECT last_value FROM %s.block".formatted(plan.name())).number(1);
    }

    /// Begins to reject writes, and returns the number of this block.
    public long close() throws SqlFailure {
        return source.row("SELECT setval('%s.block', txid_current())".formatted(plan.name()))
                .number(1);
    }

    /// Accepts writes again, unless another agent has replaced the block since.
    public void open(long number) throws SqlFailure {
        if (number != 0) {
            source.execute(
                    "SELECT setval('%1$s.block', 0) FROM %1$s.block WHERE last_value = %2$d"
                            .formatted(plan.name(), number));
        }
    }

    /// Waits for the transactions that had begun to write before the block, and ends those that
    /// take too long.
    public void awaitWriters() throws IOException, SqlFailure, InterruptedException {
        String locks =
                """
                pg_locks WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND relation IN (%s)
                  AND mode IN ('RowExclusiveLock', 'ShareRowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock')\
                """
                        .formatted(blockedTables());
        String writers =
                "SELECT DISTINCT coalesce(pid, 0) AS pid FROM %s AND (pid IS NULL OR virtualtransaction = ANY (%s))"
                        .formatted(
                                locks,
                                CopyScope.array(
                                        source.column(
                                                "SELECT DISTINCT virtualtransaction FROM "
                                                        + locks)));
        if (haveEnded(writers)) {
            return;
        }
        try {
            source.execute(
                    "SELECT pg_terminate_backend(pid) FROM (%s) AS t WHERE pid <> 0"
                            .formatted(writers));
        } catch (SqlFailure _) {
            // The login may not signal that process, which can still finish by itself.
        }
        if (!haveEnded(writers)) {
            String process = source.value(writers);
            throw new IOException(
                    "%s in the source has written to a table, and has not ended."
                            .formatted(
                                    process == null || process.equals("0")
                                            ? "A prepared transaction"
                                            : "The transaction of process " + process));
        }
    }

    private boolean haveEnded(String writers) throws SqlFailure, InterruptedException {
        Deadline deadline = Deadline.after(WRITER_TIMEOUT);
        while (source.value(writers) != null) {
            if (deadline.hasPassed()) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    /// Whether this block is still in effect, and covers all tables.
    public boolean isInEffect(long number) throws SqlFailure {
        return current() == number
                && source.value(
                                "SELECT oid FROM (%s) AS t WHERE oid NOT IN (%s AND tgenabled = 'A')"
                                        .formatted(tables(plan.scope()), blockedTables()))
                        == null;
    }
}
