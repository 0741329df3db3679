package io.tamada.features.backup.recovery;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.repository.ArchivedWal;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.wal.WalReader;
import io.tamada.features.backup.wal.WalRecord;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlRow;
import io.tamada.postgres.sql.SqlSession;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Checks that every recovered database accepts connections.
///
/// `DROP DATABASE` marks its database as invalid and removes its files before it commits. A
/// recovery to a time stops only at a commit, so it replays that damage even if the target is long
/// before the statement. `DROP TABLESPACE` removes its directory in the same way.
final class DatabaseCheck {

    /// `DROP DATABASE` takes about as long as a checkpoint, so its records are not far apart.
    private static final long MAX_SEARCHED_BYTES = 16L << 30;

    /// A database that `DROP DATABASE` has made unusable, without having committed.
    ///
    /// @param xid the transaction that has deleted the row in `pg_database`.
    record DestroyedDatabase(String name, int xid) {}

    private final RestorePlan plan;
    private final ArchivedWal wal;
    private @Nullable Lsn firstDamage;
    private boolean hasSeenCommit;
    private @Nullable Boolean hasCommitted;

    DatabaseCheck(RestorePlan plan, ArchivedWal wal) {
        this.plan = plan;
        this.wal = wal;
    }

    /// Connects to every database, and returns those that are half dropped. That includes one with
    /// `ALLOW_CONNECTIONS false`, which is often set just before a database is dropped.
    ///
    /// @throws BackupException if a database refuses connections for another reason.
    static List<DestroyedDatabase> connectToAll(RecoveryServer server)
            throws BackupException, SqlFailure {
        List<SqlRow> databases;
        try (SqlSession session = server.connect()) {
            databases =
                    session.rows(
                            """
                            SELECT datname, xmax::text, datallowconn,
                                CASE WHEN datconnlimit = -2 THEN true WHEN datallowconn THEN false
                                    ELSE pg_database_size(oid) IS NULL END
                            FROM pg_database ORDER BY oid
                            """);
        }
        List<DestroyedDatabase> destroyed = new ArrayList<>();
        for (SqlRow database : databases) {
            if (database.isTrue(4)) {
                destroyed.add(new DestroyedDatabase(database.text(1), (int) database.number(2)));
                continue;
            } else if (!database.isTrue(3)) {
                continue;
            }
            try (SqlSession _ = server.connect(database.text(1))) {
                // The login has read the catalogs of the database.
            } catch (SqlFailure failure) {
                String message = String.valueOf(failure.getMessage());
                if (message.contains("subdirectory")) {
                    destroyed.add(
                            new DestroyedDatabase(database.text(1), (int) database.number(2)));
                } else if (!isUnreachableForDriver(failure)) {
                    throw new BackupException(
                            "The restored database %s does not accept connections: %s"
                                    .formatted(database.text(1), message.replaceAll("\\s+", " ")));
                }
            }
        }
        return destroyed;
    }

    /// Returns the tablespaces that `DROP TABLESPACE` has removed, without having committed.
    static List<String> destroyedTablespaces(RecoveryServer server) throws SqlFailure {
        try (SqlSession session = server.connect()) {
            return session.column(
                    """
                    SELECT spcname FROM pg_tablespace, pg_control_system()
                    WHERE spcname NOT IN ('pg_default', 'pg_global') AND (pg_stat_file(
                        concat('pg_tblspc/', oid, '/PG_%d_', catalog_version_no), true)).isdir IS NULL
                    """
                            .formatted(server.major()));
        }
    }

    /// Whether the record may destroy a database or a tablespace before its transaction commits.
    static boolean mayDestroy(WalRecord record) {
        return record.mayDestroyDatabase()
                || record.resourceManager() == NewTablespaces.RESOURCE_MANAGER;
    }

    /// Returns the number of relations that a standby keeps locked for the original's transactions.
    static long lockedRelations(RecoveryServer server) throws SqlFailure {
        try (SqlSession session = server.connect()) {
            return session.row(
                            "SELECT count(*) FROM pg_locks WHERE locktype = 'relation' AND mode = 'AccessExclusiveLock'")
                    .number(1);
        }
    }

    /// The driver speaks only UTF-8, which cannot express every name and every encoding.
    private static boolean isUnreachableForDriver(SqlFailure failure) {
        return List.of("3D000", "0A000").contains(failure.state());
    }

    /// Returns the first harmful record after the last commit before `reached`, or null if there is
    /// none. A recovery that stops there has the same transactions.
    @Nullable Lsn firstAfterLastCommit(Predicate<WalRecord> isHarmful, Lsn backupEnd, Lsn reached)
            throws BackupException, InterruptedException {
        Lsn found = null;
        long size = plan.catalog().segmentSize();
        hasSeenCommit = false;
        for (long number = (reached.value() - 1) / size;
                !hasSeenCommit
                        && number
                                >= Math.max(backupEnd.value(), reached.value() - MAX_SEARCHED_BYTES)
                                        / size;
                number--) {
            firstDamage = null;
            var reader = new WalReader(record -> noteDamage(record, isHarmful, backupEnd, reached));
            // A record that begins in this segment can end in the next one.
            long last = Math.min(number + 1, (reached.value() - 1) / size);
            for (long next = number; next <= last; next++) {
                boolean _ = wal.read(plan.ancestry().segment(next, size), reader);
            }
            found = firstDamage == null ? found : firstDamage;
        }
        return found;
    }

    private void noteDamage(
            WalRecord record, Predicate<WalRecord> isHarmful, Lsn backupEnd, Lsn reached) {
        if (record.position().isBefore(backupEnd) || !record.position().isBefore(reached)) {
            return;
        } else if (record.isCommit()) {
            hasSeenCommit = true;
            firstDamage = null;
        } else if (firstDamage == null && isHarmful.test(record)) {
            firstDamage = record.position();
        }
    }

    /// Whether the archive has the commit of the statement after `reached`. Otherwise the statement
    /// was interrupted, and the database was just as unusable in the original.
    boolean commitsLater(DestroyedDatabase database, Lsn reached)
            throws BackupException, InterruptedException {
        hasCommitted = null;
        var reader =
                new WalReader(record -> {
                    if (record.xid() == database.xid()
                            && record.resourceManager() == WalRecord.TRANSACTION
                            && record.time() != null) {
                        hasCommitted = record.isCommit();
                    }
                });
        long size = plan.catalog().segmentSize();
        long end = Math.min(plan.end().value(), reached.value() + MAX_SEARCHED_BYTES);
        for (WalSegment segment = plan.ancestry().segment(reached.value() / size, size);
                hasCommitted == null && segment.start().value() < end;
                segment = plan.ancestry().segment(segment.number() + 1, size)) {
            boolean _ = wal.read(segment, reader);
        }
        return Boolean.TRUE.equals(hasCommitted);
    }
}
