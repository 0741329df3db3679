package io.tamada.features.imports.server;

import io.tamada.features.imports.model.FormerIdentity;
import io.tamada.features.imports.model.ImportFailure;
import io.tamada.features.imports.model.ImportPlan;
import io.tamada.features.logical.AcceptedDifferences;
import io.tamada.features.logical.CopiedTables;
import io.tamada.features.logical.CopyProgress;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlCursor;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The publication and the replication slot of an import.
///
/// @param source a session in the source.
public record ImportSlot(ImportPlan plan, SqlSession source) {

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final String OBJECT_IN_USE = "55006";

    /// @param confirmed the position up to which the target has confirmed the changes.
    /// @param blockers the processes for which the creation of the slot waits; 0 is a prepared
    ///     transaction.
    public record SlotUsage(long retainedBytes, long lagBytes, String confirmed, String blockers) {}

    /// Publishes the tables. A table without a replica identity would reject `UPDATE` and `DELETE`
    /// from then on, so it is never among them.
    public void publish() throws IOException, SqlFailure, InterruptedException {
        CopyProgress progress = plan.scope().progress();
        var changes = new SourceChanges(plan, source);
        changes.run(
                "%1$s; DROP TABLE %2$s.progress; CREATE PUBLICATION %2$s FOR TABLE ONLY %3$s; %4$s"
                        .formatted(
                                progress.definition(),
                                plan.name(),
                                progress.marks(),
                                changes.sharing(
                                        "TABLE " + progress.marks(),
                                        "PUBLICATION " + plan.name())));
        for (FormerIdentity identity : plan.formerIdentities().values()) {
            for (String table : tableOf(identity, "NOT has_identity")) {
                changes.alter(table, "ALTER TABLE ONLY %s REPLICA IDENTITY FULL".formatted(table));
            }
        }
        AcceptedDifferences accepted = plan.differences(List.of());
        try (var cursor =
                new SqlCursor(
                        source,
                        "SELECT name FROM (%s) AS t WHERE relpersistence = 'p' AND has_identity AND NOT is_member"
                                .formatted(CopiedTables.in(plan.scope())))) {
            for (var rows = cursor.fetch(); !rows.isEmpty(); rows = cursor.fetch()) {
                List<String> tables =
                        rows.stream()
                                .map(row -> row.text(1))
                                .filter(table ->
                                        !accepted.has(plan.differenceOf("rows of table " + table)))
                                .toList();
                if (!tables.isEmpty()) {
                    changes.run(
                            "ALTER PUBLICATION %s ADD TABLE ONLY %s"
                                    .formatted(plan.name(), String.join(", ONLY ", tables)));
                }
            }
        }
    }

    /// Returns the present name of the table, if it exists and meets a condition.
    private List<String> tableOf(FormerIdentity identity, String condition) throws SqlFailure {
        return source.column(
                "SELECT name FROM (%s) AS t WHERE oid = %d AND %s"
                        .formatted(CopiedTables.in(plan.scope()), identity.oid(), condition));
    }

    /// Takes the tables out of the publication that have lost their replica identity, and returns
    /// their names.
    public List<String> withdrawKeyless() throws SqlFailure, InterruptedException {
        List<String> tables =
                source.column(
                        "SELECT name FROM (%s) AS t WHERE NOT has_identity AND oid IN (SELECT prrelid FROM pg_publication_rel JOIN pg_publication AS p ON p.oid = prpubid WHERE pubname = '%s')"
                                .formatted(CopiedTables.in(plan.scope()), plan.name()));
        for (String table : tables) {
            new SourceChanges(plan, source)
                    .run(
                            "SET LOCAL lock_timeout = '5s'; ALTER PUBLICATION %s DROP TABLE ONLY %s"
                                    .formatted(plan.name(), table));
        }
        return tables;
    }

    /// Creates the slot, and returns its snapshot, which is valid until the next statement of the
    /// session. This waits for the transactions that are writing.
    ///
    /// @param replication a replication session.
    public String create(SqlSession replication) throws SqlFailure, InterruptedException {
        return Objects.requireNonNull(
                replication.runInterruptibly(
                        "CREATE_REPLICATION_SLOT %s LOGICAL pgoutput EXPORT_SNAPSHOT"
                                .formatted(plan.name()),
                        3));
    }

    /// Returns null if the slot does not exist, or has lost WAL.
    public @Nullable SlotUsage usage() throws SqlFailure {
        return source
                .rows(
                        """
                        SELECT greatest(pg_current_wal_lsn() - restart_lsn, 0)::bigint, greatest(pg_current_wal_lsn() - confirmed_flush_lsn, 0)::bigint, coalesce(confirmed_flush_lsn::text, ''),
                                  coalesce(CASE WHEN confirmed_flush_lsn IS NULL THEN array_to_string(pg_blocking_pids(active_pid), ', ') END, '')
                        FROM pg_replication_slots AS s WHERE slot_name = ? AND restart_lsn IS NOT NULL AND to_jsonb(s) ->> 'wal_status' IS DISTINCT FROM 'lost'
                        """,
                        plan.name())
                .stream()
                .map(row -> new SlotUsage(row.number(1), row.number(2), row.text(3), row.text(4)))
                .findFirst()
                .orElse(null);
    }

    public SlotUsage require() throws SqlFailure, ImportFailure {
        SlotUsage usage = usage();
        if (usage == null) {
            throw new ImportFailure(
                    "The source no longer has the slot %s, so changes would be missing. The slot has reached --max-wal or max_slot_wal_keep_size, was lost in a failover of the source, or was dropped by another program. Start the import again."
                            .formatted(plan.name()));
        }
        return usage;
    }

    /// Whether the source has anything that [#remove] removes.
    public boolean exists() throws SqlFailure {
        return !source.rows(
                        "SELECT FROM pg_replication_slots WHERE slot_name = ? UNION ALL SELECT FROM pg_publication WHERE pubname = ? UNION ALL SELECT WHERE to_regclass(?) IS NOT NULL",
                        plan.name(),
                        plan.name(),
                        plan.scope().progress().marks())
                .isEmpty();
    }

    /// Ends the connection that uses the slot. That of an earlier primary would last until its
    /// timeout.
    public void release() throws SqlFailure {
        source.execute(
                "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE slot_name = '%s'"
                        .formatted(plan.name()));
    }

    /// Drops the slot, even while the subscription keeps connecting to it.
    public void drop() throws SqlFailure, InterruptedException {
        Deadline deadline = Deadline.after(EXIT_TIMEOUT);
        String slot = "FROM pg_replication_slots WHERE slot_name = '%s'".formatted(plan.name());
        while (true) {
            try {
                release();
                source.execute("SELECT pg_drop_replication_slot(slot_name) " + slot);
                return;
            } catch (SqlFailure failure) {
                if (!failure.state().equals(OBJECT_IN_USE) || deadline.hasPassed()) {
                    throw failure;
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    /// Lets the source accept writes, and removes everything that the import has created.
    public void removeAll() throws IOException, SqlFailure, InterruptedException {
        var block = new WriteBlock(plan, source);
        block.open(block.current());
        remove();
        block.remove();
        new SourceChanges(plan, source)
                .drop("DROP SCHEMA IF EXISTS %s CASCADE".formatted(plan.name()));
    }

    /// Ends the other sessions of the import, which an agent that was killed can have left behind,
    /// and removes what the replication has needed.
    public void remove() throws IOException, SqlFailure, InterruptedException {
        source.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = '%s' AND usename = session_user AND pid <> pg_backend_pid()"
                        .formatted(plan.name()));
        if (plan.replicates()) {
            drop();
            var changes = new SourceChanges(plan, source);
            changes.drop("DROP PUBLICATION IF EXISTS " + plan.name());
            for (FormerIdentity identity : plan.formerIdentities().values()) {
                for (String table : tableOf(identity, "relreplident = 'f'")) {
                    changes.alter(table, identity.reversal(table));
                }
            }
            // The marks go last, so that they show whether anything is left.
            changes.drop(
                    "DROP TABLE IF EXISTS %s, %s.progress"
                            .formatted(plan.scope().progress().marks(), plan.name()));
        }
    }
}
