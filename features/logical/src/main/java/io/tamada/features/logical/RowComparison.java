package io.tamada.features.logical;

import io.tamada.features.logical.RelationReader.RowChecksum;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares the contents of tables by checksum, while the applications write to the source.
///
/// Both checksums of a table have to cover the same commits. The writers of the table are held back
/// only while a mark is committed and a snapshot is taken in the source. In the target, a lock
/// stops the replication at that mark until the second snapshot has been taken.
///
/// @param onTable receives the name of each table before it is compared.
public record RowComparison(DatabasePair pair, Consumer<String> onTable) {

    public RowComparison(DatabasePair pair) {
        this(pair, _ -> {});
    }

    /// Describes the table `t`. The description changes with every DDL that can change rows
    /// without replicating them, even if the definition is the same afterward.
    private static final String SIGNATURE =
            "t.oid || ' ' || coalesce((SELECT sum(xmin::text::bigint) FROM pg_attribute WHERE attrelid = t.oid AND attnum > 0), 0)";

    /// The writers of a table wait at most for the sum of these two.
    private static final Duration LOCK_TIMEOUT = Duration.ofMillis(500);

    private static final Duration HOLD_TIMEOUT = Duration.ofMillis(400);

    /// A distant source holds its writers back for these round trips too.
    private static final int HELD_ROUND_TRIPS = 3;

    private static final Duration MAX_ROUND_TRIP = Duration.ofMillis(500);

    private static final Duration MARK_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration MARK_POLL_INTERVAL = Duration.ofMillis(5);
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(200);

    /// A smaller table is first read without a lock, which is enough if nobody is changing it.
    private static final long SMALL_BYTES = 1 << 20;

    private static final String LACKS_COLUMNS = "the copy lacks a column";

    private static final String STEP = "compared ";

    /// The [CopyProgress] has this step, with the name of a table, while that table is in use.
    public static final String BUSY = "postponed ";

    /// A lock has timed out, its session has been ended, or a query has been canceled.
    private static final Set<String> BUSY_STATES = Set.of("55P03", "25P03", "08006", "57014");

    private static final String LOCKS =
            "pg_locks WHERE database = (SELECT oid FROM pg_database WHERE datname = current_database()) AND relation = ?::regclass";

    /// The table cannot be compared now without making the applications wait.
    private static final class TableInUse extends Exception {
        private static final long serialVersionUID = 1;
    }

    /// @param busy the first tables that have to be compared later.
    public record RowsResult(List<CopyDifference> differences, List<String> busy) {}

    private String nameOf(String table) {
        return pair.nameOf("rows of table " + table);
    }

    /// Compares the replicated tables that no earlier call has found equal.
    public RowsResult ofPublished() throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> differences = new ArrayList<>();
        List<String> busy = new ArrayList<>();
        try (RelationBatches batches = CopiedTables.publishable(pair)) {
            for (var tables = batches.nextInTarget();
                    !tables.isEmpty() && differences.size() < DefinitionComparison.MAX_DIFFERENCES;
                    tables = batches.nextInTarget()) {
                compareBatch(tables, differences, busy);
            }
        }
        pair.target().execute(pair.progress().removal(BUSY));
        if (!busy.isEmpty()) {
            pair.progress().record(pair.target(), BUSY + busy.getFirst());
        }
        return new RowsResult(differences, busy);
    }

    private void compareBatch(
            List<String> tables, List<CopyDifference> differences, List<String> busy)
            throws IOException, SqlFailure, InterruptedException {
        for (String table : tables) {
            String step = stepOf(table);
            if (pair.accepted().has(nameOf(table)) || pair.progress().has(pair.target(), step)) {
                continue;
            }
            try {
                onTable.accept(table);
                String difference = lacksColumns(table) ? LACKS_COLUMNS : compare(table);
                if (difference == null) {
                    pair.progress().record(pair.target(), step);
                } else {
                    differences.add(new CopyDifference(nameOf(table), difference));
                }
            } catch (TableInUse _) {
                if (busy.size() < DefinitionComparison.MAX_DIFFERENCES) {
                    busy.add(table);
                }
            }
        }
    }

    /// Nothing blocks DDL in a foreign source, so a table that was altered is compared again.
    private String stepOf(String table) throws IOException, SqlFailure {
        return pair.scope().isForeign()
                ? "%s%s %s"
                        .formatted(
                                STEP,
                                table,
                                pair.source()
                                        .row(
                                                "SELECT %s FROM (SELECT ?::regclass::oid AS oid) AS t"
                                                        .formatted(SIGNATURE),
                                                table)
                                        .text(1))
                : STEP + table;
    }

    /// A foreign source can get a column at any time.
    private boolean lacksColumns(String table) throws IOException, SqlFailure {
        String query =
                "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped";
        List<String> copied =
                pair.scope().isForeign() ? pair.target().column(query, table) : List.of();
        return !copied.isEmpty() && !copied.containsAll(pair.source().column(query, table));
    }

    /// Makes [#ofPublished] compare the tables without a key again. The subscriber can change the
    /// wrong one of two rows that are equal but not identical, such as 1.0 and 1.00.
    public void forgetKeyless() throws IOException, SqlFailure {
        for (String table :
                pair.source()
                        .column(
                                "SELECT name FROM (%s) AS t WHERE relreplident = 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND indisprimary)"
                                        .formatted(CopiedTables.in(pair.scope())))) {
            pair.target().execute(pair.progress().removal(STEP + table + " "));
        }
    }

    /// Returns a text that changes when DDL has made an earlier comparison void.
    public String signature() throws IOException, SqlFailure {
        return pair.source()
                .row(
                        "SELECT coalesce(sum(hashtextextended(name || ' ' || %s, 0)), 0) FROM (%s) AS t"
                                .formatted(SIGNATURE, CopiedTables.in(pair.scope())))
                .text(1);
    }

    /// Returns the tables that are not replicated, and whose loss has not been accepted.
    public List<String> unpublished() throws IOException, SqlFailure {
        return CopiedTables.unpublished(pair).stream()
                .filter(table -> !pair.accepted().has(nameOf(table)))
                .toList();
    }

    /// Compares tables as they are now. One that the target lacks counts as empty.
    public List<CopyDifference> of(List<String> tables)
            throws IOException, SqlFailure, InterruptedException {
        List<CopyDifference> differences = new ArrayList<>();
        for (String table : tables) {
            onTable.accept(table);
            String difference = lacksColumns(table) ? LACKS_COLUMNS : differenceNow(table);
            if (difference != null && differences.size() < DefinitionComparison.MAX_DIFFERENCES) {
                differences.add(new CopyDifference(nameOf(table), difference));
            }
        }
        return differences;
    }

    private @Nullable String differenceNow(String table)
            throws IOException, SqlFailure, InterruptedException {
        SqlSession target = pair.target();
        var contents = new RelationReader(pair, table);
        boolean exists = target.row("SELECT to_regclass(?) IS NOT NULL", table).isTrue(1);
        try (var tasks = new CopyTasks<RowChecksum>()) {
            Future<RowChecksum> found =
                    tasks.start(() -> exists ? contents.checksum(target) : RowChecksum.EMPTY);
            return contents.checksum(pair.source()).differenceTo(CopyTasks.resultOf(found));
        }
    }

    private @Nullable String compare(String table)
            throws IOException, SqlFailure, InterruptedException, TableInUse {
        SqlSession source = pair.source();
        if (source.row("SELECT pg_table_size(?::regclass)", table).number(1) < SMALL_BYTES
                && differenceNow(table) == null) {
            return null;
        }
        // The target has to stop at the next mark, and not at an earlier one.
        if (!pair.progress().awaitMark(pair.target(), pair.progress().mark(source), MARK_TIMEOUT)
                || hasLongWriter(table)) {
            throw new TableInUse();
        }
        var contents = new RelationReader(pair, table);
        String reader = source.row("SELECT pg_backend_pid()").text(1);
        try (SqlSession watcher = pair.openSource()) {
            takeSnapshots(table, watcher);
            return checksums(table, contents, watcher, reader);
        } catch (SqlFailure failure) {
            if (BUSY_STATES.contains(failure.state())) {
                throw new TableInUse();
            }
            throw failure;
        } finally {
            source.execute("ROLLBACK; RESET synchronous_commit");
            pair.target().execute("ROLLBACK");
        }
    }

    /// A request for the lock would probably time out, and make other writers wait for nothing.
    private boolean hasLongWriter(String table) throws IOException, SqlFailure {
        return !pair.source()
                .rows(
                        "SELECT FROM %s AND mode NOT IN ('AccessShareLock', 'RowShareLock') AND (pid IS NULL OR pid IN (SELECT pid FROM pg_stat_activity WHERE xact_start < clock_timestamp() - interval '5 s'))"
                                .formatted(LOCKS),
                        table)
                .isEmpty();
    }

    /// Leaves both sessions of the pair in transactions that see the same commits to the table.
    private void takeSnapshots(String table, SqlSession watcher)
            throws IOException, SqlFailure, InterruptedException, TableInUse {
        // TRUNCATE would empty the table for an earlier snapshot too, so the readers lock it.
        String snapshot =
                "BEGIN ISOLATION LEVEL REPEATABLE READ; LOCK TABLE ONLY %s IN ACCESS SHARE MODE NOWAIT; SELECT 1"
                        .formatted(table);
        long sentNanos = System.nanoTime();
        pair.source().execute("SET synchronous_commit = local");
        Duration roundTrip =
                Duration.ofNanos(Math.min(System.nanoTime() - sentNanos, MAX_ROUND_TRIP.toNanos()));
        Duration hold =
                pair.scope().isForeign()
                        ? HOLD_TIMEOUT.plus(roundTrip.multipliedBy(HELD_ROUND_TRIPS))
                        : HOLD_TIMEOUT;
        try (SqlSession gate = pair.openTarget();
                SqlSession locker = pair.openSource()) {
            gate.execute(
                    "BEGIN; SET LOCAL idle_in_transaction_session_timeout = '10s'; LOCK TABLE %s IN SHARE MODE"
                            .formatted(pair.progress().marks()));
            // The second timeout releases the writers if this process is slow or hangs.
            locker.execute(
                    "BEGIN; SET LOCAL lock_timeout = %d; SET LOCAL idle_in_transaction_session_timeout = %d; LOCK TABLE ONLY %s IN SHARE MODE"
                            .formatted(LOCK_TIMEOUT.toMillis(), hold.toMillis(), table));
            var _ = pair.progress().mark(pair.source());
            pair.source().execute(snapshot);
            // This fails unless the lock has been held until now.
            locker.execute("ROLLBACK");
            Deadline deadline = Deadline.after(MARK_TIMEOUT);
            String isStopped =
                    "SELECT FROM %s AND mode = 'RowExclusiveLock' AND NOT granted".formatted(LOCKS);
            while (gate.rows(isStopped, pair.progress().marks()).isEmpty()) {
                if (deadline.hasPassed() || isWanted(table, watcher)) {
                    throw new TableInUse();
                }
                Thread.sleep(MARK_POLL_INTERVAL);
            }
            pair.target().execute(snapshot);
            gate.execute("ROLLBACK");
        }
    }

    /// Whether a statement such as `TRUNCATE` waits for the reader. All writers wait behind it.
    private static boolean isWanted(String table, SqlSession watcher) throws SqlFailure {
        return !watcher.rows(
                        "SELECT FROM %s AND mode = 'AccessExclusiveLock' AND NOT granted"
                                .formatted(LOCKS),
                        table)
                .isEmpty();
    }

    /// @param reader the process of the pair's session in the source.
    private @Nullable String checksums(
            String table, RelationReader contents, SqlSession watcher, String reader)
            throws IOException, SqlFailure, InterruptedException {
        SqlSession source = pair.source();
        SqlSession target = pair.target();
        try (var tasks = new CopyTasks<RowChecksum>()) {
            Future<RowChecksum> expected =
                    tasks.start(() -> {
                        try {
                            return contents.checksum(source);
                        } finally {
                            source.execute("ROLLBACK");
                        }
                    });
            Future<RowChecksum> found = tasks.start(() -> contents.checksum(target));
            while (!CopyTasks.endsWithin(expected, WATCH_INTERVAL)) {
                if (isWanted(table, watcher)) {
                    watcher.execute("SELECT pg_cancel_backend(%s)".formatted(reader));
                }
            }
            // The session in the target has to be idle before a failure is reported.
            RowChecksum copy = CopyTasks.resultOf(found);
            return CopyTasks.resultOf(expected).differenceTo(copy);
        }
    }
}
