package io.tamada.features.backup.changes;

import io.tamada.core.wal.Lsn;
import io.tamada.features.api.DivergedWalReport.ChangedTable;
import io.tamada.features.backup.changes.CatalogReplica.DatabaseObject;
import io.tamada.features.backup.changes.CatalogReplica.RelationChange;
import io.tamada.features.backup.changes.LiveNames.Relation;
import io.tamada.features.backup.changes.LiveNames.RelationFile;
import io.tamada.features.backup.wal.TransactionEnd;
import io.tamada.features.backup.wal.WalRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Counts the transactions that have committed after a position, and the rows that they have
/// changed in each table. It performs no I/O of its own.
public final class CommitCounter {

    private static final int MAX_OPEN_ENTRIES = 40_000;
    private static final int MAX_FILES = 10_000;
    private static final int MAX_LISTED_TABLES = 100;

    /// These are `pg_statistic`, `pg_statistic_ext_data` and their TOAST tables.
    private static final Set<Integer> STATISTICS = Set.of(2619, 2840, 3429, 3430);

    /// From this ID on, resource managers write logical messages and the data of extensions.
    private static final int FIRST_FOREIGN_MANAGER = 20;

    private static final int MULTI_INSERT = 0x50;
    private static final int PREPARE = 0x10;
    private static final int RUNNING_TRANSACTIONS = 0x10;

    /// This flag of a deletion revokes the insertion that `ON CONFLICT` has attempted.
    private static final int REVOKES_INSERTION = 0x08;

    /// The changes of the relation in one file.
    private static final class FileChanges {
        final RelationFile file;

        /// Is known if the WAL has changed the relation's row in `pg_class`.
        @Nullable Relation altered;

        long transactions;
        long inserted;
        long updated;
        long deleted;

        FileChanges(RelationFile file) {
            this.file = file;
        }

        void add(FileChanges other) {
            altered = other.altered == null ? altered : other.altered;
            inserted += other.inserted;
            updated += other.updated;
            deleted += other.deleted;
        }
    }

    /// What a transaction or a subtransaction has done so far.
    private static final class OpenTransaction {
        final Map<DatabaseObject, FileChanges> files = new HashMap<>(2);
        boolean hasOtherChanges;
        boolean hasAnalyzed;
    }

    private final Lsn from;
    private final CatalogReplica catalogs;
    private final LinkedHashMap<Integer, OpenTransaction> open = new LinkedHashMap<>();
    private final Map<DatabaseObject, FileChanges> committed = new HashMap<>();
    private final Set<Integer> prepared = new HashSet<>();
    private int openEntries;
    private boolean hasForgotten;
    private boolean hasMoreFiles;

    /// All records of the transactions from this ID on are seen. It is 0 while unknown.
    private int firstCompleteXid;

    private long transactions;
    private long withoutTable;
    private long unchanged;
    private @Nullable Instant firstCommit;
    private @Nullable Instant lastCommit;
    private @Nullable Lsn lastRecord;

    /// @param from earlier records only show what the later commits include.
    public CommitCounter(Lsn from, LiveNames live) {
        this.from = from;
        this.catalogs = new CatalogReplica(live);
    }

    public void accept(WalRecord record) {
        int manager = record.resourceManager();
        if (manager == WalRecord.XLOG || manager == WalRecord.HEAP || manager == WalRecord.HEAP2) {
            notePages(record);
        } else if (manager >= FIRST_FOREIGN_MANAGER) {
            work(record.xid()).hasOtherChanges = true;
        } else if (record.endsTransaction()) {
            end(record);
        } else if (manager == WalRecord.TRANSACTION
                && (record.info() & 0x70) == PREPARE
                && !record.position().isBefore(from)) {
            prepared.add(record.xid());
            lastRecord = record.position();
        } else if (manager == WalRecord.STANDBY
                && record.info() == RUNNING_TRANSACTIONS
                && firstCompleteXid == 0) {
            // This is the field nextXid.
            firstCompleteXid = record.body().main().getInt(12);
        }
        while (openEntries > MAX_OPEN_ENTRIES) {
            openEntries -= 1 + open.pollFirstEntry().getValue().files.size();
            hasForgotten = true;
        }
    }

    private OpenTransaction work(int xid) {
        if (xid == 0) {
            return new OpenTransaction();
        }
        openEntries += open.containsKey(xid) ? 0 : 1;
        return open.computeIfAbsent(xid, _ -> new OpenTransaction());
    }

    private FileChanges changes(int xid, RelationFile file) {
        Map<DatabaseObject, FileChanges> files = work(xid).files;
        var key = new DatabaseObject(file.database(), file.node());
        openEntries += xid == 0 || files.containsKey(key) ? 0 : 1;
        return files.computeIfAbsent(key, _ -> new FileChanges(file));
    }

    private void notePages(WalRecord record) {
        WalRecord.RecordBody body = record.body();
        if (catalogs.apply(record, body) instanceof RelationChange change) {
            Relation table = change.after() == null ? change.before() : change.after();
            if (table != null && table.isUserTable()) {
                // A partitioned table has no file.
                int node = table.node() == 0 ? table.oid() : table.node();
                changes(record.xid(), new RelationFile(0, change.database(), node)).altered = table;
            }
        }
        if (changesRows(record)) {
            noteRows(record, body);
        }
    }

    private static boolean changesRows(WalRecord record) {
        int operation = record.info() & 0x70;
        return record.resourceManager() == WalRecord.HEAP
                ? operation <= CatalogReplica.UPDATE || operation == CatalogReplica.HOT_UPDATE
                : record.resourceManager() == WalRecord.HEAP2 && operation == MULTI_INSERT;
    }

    private void noteRows(WalRecord record, WalRecord.RecordBody body) {
        RelationFile file = CatalogReplica.file(body.blocks().getFirst());
        if (STATISTICS.contains(file.node())) {
            work(record.xid()).hasAnalyzed = true;
            return;
        } else if (Relation.isBuiltIn(file.node()) || file.database() == 0) {
            work(record.xid()).hasOtherChanges = true;
            return;
        }
        FileChanges changes = changes(record.xid(), file);
        switch (record.info() & 0x70) {
            case MULTI_INSERT -> changes.inserted += body.main().getChar(2);
            case CatalogReplica.INSERT -> changes.inserted++;
            case CatalogReplica.DELETE -> {
                if ((body.main().get(7) & REVOKES_INSERTION) == 0) {
                    changes.deleted++;
                } else {
                    changes.inserted--;
                }
            }
            default -> changes.updated++;
        }
    }

    private void end(WalRecord record) {
        TransactionEnd end = TransactionEnd.of(record);
        var all = new OpenTransaction();
        collect(end.xid(), all);
        while (end.subtransactions().hasRemaining()) {
            collect(end.subtransactions().get(), all);
        }
        prepared.remove(end.xid());
        if (!record.isCommit() || record.position().isBefore(from)) {
            return;
        }
        lastRecord = record.position();
        boolean isSeenCompletely =
                firstCompleteXid != 0
                        && end.xid() - firstCompleteXid >= 0
                        && !hasForgotten
                        && !record.isCutOff();
        if (all.files.isEmpty() && !all.hasOtherChanges && (isSeenCompletely || all.hasAnalyzed)) {
            unchanged++;
            return;
        }
        transactions++;
        withoutTable += all.files.isEmpty() ? 1 : 0;
        Instant time = Objects.requireNonNull(record.time());
        firstCommit = firstCommit == null || time.isBefore(firstCommit) ? time : firstCommit;
        lastCommit = lastCommit == null || time.isAfter(lastCommit) ? time : lastCommit;
        all.files.forEach(this::commit);
    }

    private void collect(int xid, OpenTransaction all) {
        OpenTransaction work = open.remove(xid);
        if (work != null) {
            openEntries -= 1 + work.files.size();
            work.files.forEach((key, changes) ->
                    all.files
                            .computeIfAbsent(key, _ -> new FileChanges(changes.file))
                            .add(changes));
            all.hasOtherChanges |= work.hasOtherChanges;
            all.hasAnalyzed |= work.hasAnalyzed;
        }
    }

    private void commit(DatabaseObject key, FileChanges changes) {
        if (committed.size() >= MAX_FILES && !committed.containsKey(key)) {
            hasMoreFiles = true;
            return;
        }
        FileChanges total = committed.computeIfAbsent(key, _ -> new FileChanges(changes.file));
        total.add(changes);
        total.transactions++;
    }

    /// Whether transactions had more subtransactions or tables than can be kept in memory, so that
    /// the numbers of rows may be too low.
    public boolean hasForgottenChanges() {
        return hasForgotten;
    }

    /// Looks up the names of the tables.
    public CommitSummary summary() {
        List<FileChanges> files = new ArrayList<>(committed.values());
        files.sort(
                Comparator.comparingLong((FileChanges it) -> -it.transactions)
                        .thenComparingInt(it -> it.file.node()));
        // A table has several files if it was truncated or rewritten.
        Map<List<String>, ChangedTable> tables = new LinkedHashMap<>();
        boolean hasMoreTables = hasMoreFiles;
        boolean hasAllNames = true;
        for (FileChanges changes : files) {
            RelationFile file = changes.file;
            Relation table = changes.altered == null ? catalogs.relation(file) : changes.altered;
            if (table != null && !table.isUserTable()) {
                continue;
            } else if (tables.size() == MAX_LISTED_TABLES) {
                hasMoreTables = true;
                break;
            }
            String database = catalogs.databaseName(file.database());
            String name = catalogs.tableName(file, table);
            hasAllNames &= table != null && catalogs.knowsNames(file.database(), table);
            tables.merge(
                    List.of(database, name),
                    new ChangedTable(
                            database,
                            name,
                            changes.transactions,
                            changes.inserted,
                            changes.updated,
                            changes.deleted,
                            changes.altered != null),
                    CommitCounter::sum);
        }
        return new CommitSummary(
                transactions,
                withoutTable,
                unchanged,
                prepared.size(),
                firstCommit,
                lastCommit,
                lastRecord == null ? null : lastRecord.toString(),
                List.copyOf(tables.values()),
                hasMoreTables,
                hasAllNames);
    }

    private static ChangedTable sum(ChangedTable a, ChangedTable b) {
        return new ChangedTable(
                a.database(),
                a.table(),
                a.transactions() + b.transactions(),
                a.inserted() + b.inserted(),
                a.updated() + b.updated(),
                a.deleted() + b.deleted(),
                a.altered() || b.altered());
    }
}
