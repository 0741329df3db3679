package io.tamada.features.backup.changes;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.RestoreTargets;
import io.tamada.features.backup.changes.CatalogReplica.DatabaseObject;
import io.tamada.features.backup.changes.CatalogReplica.Invalidation;
import io.tamada.features.backup.changes.CatalogReplica.RelationChange;
import io.tamada.features.backup.changes.DestructiveChange.ChangeKind;
import io.tamada.features.backup.changes.LiveNames.Relation;
import io.tamada.features.backup.changes.LiveNames.RelationFile;
import io.tamada.features.backup.wal.TransactionEnd;
import io.tamada.features.backup.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Derives the changes of a period from WAL records. It performs no I/O of its own.
final class ChangeFinder {

    private static final int MAX_OPEN_ENTRIES = 40_000;
    private static final int MAX_LOSSES = 5_000;
    private static final int MAX_WARNINGS = 20;

    /// A failed `ON CONFLICT` insertion and an update that changes the partition also delete a row.
    private static final int NOT_A_DELETION = 0x08 | 0x10;

    /// What a transaction or a subtransaction has done so far.
    private static final class TransactionWork {
        final Map<RelationFile, Long> deleted = new LinkedHashMap<>();
        final List<RelationChange> relations = new ArrayList<>();
        final Map<DatabaseObject, Lsn> locks = new HashMap<>();
        int droppedDatabase;
        boolean rewritesCatalog;

        int size() {
            return 1 + deleted.size() + relations.size() + locks.size();
        }
    }

    /// A change without its names, which later records may still supply.
    ///
    /// @param stop the record before which a recovery must stop; null for the commit.
    private record Loss(
            ChangeKind kind,
            RelationFile file,
            @Nullable Relation relation,
            long rows,
            @Nullable Lsn stop) {}

    /// @param isInOrder whether all earlier records have an earlier time.
    private record Commit(Instant time, Lsn position, boolean isInOrder, List<Loss> losses) {}

    private final Instant from;
    private final Instant to;
    private final Instant leadStart;
    private final long minRows;
    private final CatalogReplica catalogs;
    private final LinkedHashMap<Integer, TransactionWork> open = new LinkedHashMap<>();
    private final Deque<Commit> commits = new ArrayDeque<>();
    private final Map<Integer, Lsn> invalidations = new RecentMap<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private int openEntries;
    private int keptLosses;
    private Instant latest = Instant.MIN;
    private int newestXid;
    private int newestXidBeforeLead;

    /// @param lead how long before the period the records begin.
    /// @param minRows the number of rows that a transaction must delete in order to be listed.
    ChangeFinder(Instant from, Instant to, Duration lead, long minRows, LiveNames live) {
        this.from = from;
        this.to = to;
        this.leadStart = from.minus(lead);
        this.minRows = minRows;
        this.catalogs = new CatalogReplica(live);
    }

    /// Whether no later record matters. Commit times are not strictly ordered in the WAL.
    boolean isFinished() {
        return latest.isAfter(to.plusSeconds(1));
    }

    /// Returns the reasons for which changes may be missing.
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    void warn(String text) {
        warnings.add(warnings.size() < MAX_WARNINGS ? text : "Further warnings are omitted.");
    }

    void accept(WalRecord record) {
        if (record.xid() != 0 && (newestXid == 0 || record.xid() - newestXid > 0)) {
            newestXid = record.xid();
        }
        switch (record.resourceManager()) {
            case WalRecord.XLOG, WalRecord.HEAP, WalRecord.HEAP2 -> notePages(record);
            case WalRecord.STANDBY -> noteLocks(record);
            case WalRecord.RELATION_MAP -> work(record.xid()).rewritesCatalog = true;
            case WalRecord.DATABASE -> {
                if (record.info() == (record.magic() < WalRecord.MAGIC_OF_15 ? 0x10 : 0x20)) {
                    int database = record.body().main().getInt(0);
                    work(record.xid()).droppedDatabase = database;
                    // Older minor releases do not mark the database before they remove its files.
                    if (record.xid() != 0) {
                        invalidations.putIfAbsent(database, record.position());
                    }
                }
            }
            default -> {}
        }
        Instant time = record.time();
        if (time != null) {
            if (record.endsTransaction()) {
                end(record, time);
            }
            latest = time.isAfter(latest) ? time : latest;
            newestXidBeforeLead = latest.isBefore(leadStart) ? newestXid : newestXidBeforeLead;
        }
        while (openEntries > MAX_OPEN_ENTRIES) {
            openEntries -= open.pollFirstEntry().getValue().size();
            warn(
                    "Transactions with very many subtransactions or relations were examined only in part, so changes may be missing.");
        }
    }

    private TransactionWork work(int xid) {
        if (xid == 0) {
            return new TransactionWork();
        }
        openEntries += open.containsKey(xid) ? 0 : 1;
        return open.computeIfAbsent(xid, _ -> new TransactionWork());
    }

    private void notePages(WalRecord record) {
        WalRecord.RecordBody body = record.body();
        switch (catalogs.apply(record, body)) {
            case Invalidation(int database) -> invalidations.put(database, record.position());
            case RelationChange change -> {
                work(record.xid()).relations.add(change);
                openEntries++;
            }
            case null -> {}
        }
        if (record.resourceManager() == WalRecord.HEAP
                && (record.info() & 0x70) == CatalogReplica.DELETE
                && (body.main().get(7) & NOT_A_DELETION) == 0) {
            RelationFile file = CatalogReplica.file(body.blocks().getFirst());
            if (!Relation.isBuiltIn(file.node()) && file.database() != 0) {
                long count = work(record.xid()).deleted.merge(file, 1L, Long::sum);
                openEntries += count == 1 ? 1 : 0;
            }
        }
    }

    /// A server in recovery holds every `ACCESS EXCLUSIVE` lock that it has replayed. Its clients
    /// can therefore read a dropped table only if it has stopped before the lock on that table.
    private void noteLocks(WalRecord record) {
        ByteBuffer main = record.body().main();
        for (int at = 4; record.info() == 0 && at + 12 <= main.limit(); at += 12) {
            var table = new DatabaseObject(main.getInt(at + 4), main.getInt(at + 8));
            Lsn earlier = work(main.getInt(at)).locks.putIfAbsent(table, record.position());
            openEntries += earlier == null ? 1 : 0;
        }
    }

    private void end(WalRecord record, Instant time) {
        TransactionEnd end = TransactionEnd.of(record);
        TransactionWork all = new TransactionWork();
        collect(end.xid(), all);
        while (end.subtransactions().hasRemaining()) {
            collect(end.subtransactions().get(), all);
        }
        if (!record.isCommit() || time.isBefore(from) || time.isAfter(to)) {
            return;
        }
        if (record.isCutOff()) {
            warn(
                    "The transaction that committed at %s is too large to be examined completely."
                            .formatted(RestoreTargets.shown(time)));
        } else if (newestXidBeforeLead != 0 && end.xid() - newestXidBeforeLead <= 0) {
            warn(
                    "The transaction that committed at %s had begun long before the period. Use an earlier --from to examine all of it."
                            .formatted(RestoreTargets.shown(time)));
        }
        var commit =
                new Commit(time, record.position(), time.isAfter(latest), losses(all, end.files()));
        if (!listed(commit).isEmpty()) {
            commits.add(commit);
            keptLosses += commit.losses().size();
        }
        while (keptLosses > MAX_LOSSES && commits.size() > 1) {
            keptLosses -= commits.removeFirst().losses().size();
            warn(
                    "There are more than %d changes, so the oldest are omitted. Use an earlier --to, or raise --min-rows."
                            .formatted(MAX_LOSSES));
        }
    }

    private void collect(int xid, TransactionWork all) {
        TransactionWork work = open.remove(xid);
        if (work != null) {
            openEntries -= work.size();
            work.deleted.forEach((file, count) -> all.deleted.merge(file, count, Long::sum));
            work.locks.forEach((table, at) -> all.locks.merge(table, at, ChangeFinder::earlier));
            all.relations.addAll(work.relations);
            all.droppedDatabase |= work.droppedDatabase;
            all.rewritesCatalog |= work.rewritesCatalog;
        }
    }

    private List<Loss> losses(TransactionWork work, IntBuffer removedFiles) {
        List<Loss> losses = new ArrayList<>();
        if (work.droppedDatabase != 0) {
            var file = new RelationFile(0, work.droppedDatabase, 0);
            Lsn stop = invalidations.remove(work.droppedDatabase);
            losses.add(new Loss(ChangeKind.DROP_DATABASE, file, null, 0, stop));
        }
        Lsn firstLock = work.locks.isEmpty() ? null : Collections.min(work.locks.values());
        work.deleted.forEach((file, count) -> {
            Relation table = firstLock == null ? null : catalogs.relation(file);
            Lsn stop =
                    table == null
                            ? firstLock
                            : work.locks.get(new DatabaseObject(file.database(), table.oid()));
            losses.add(new Loss(ChangeKind.DELETE, file, null, count, stop));
        });
        Set<Integer> newOids = new HashSet<>();
        Set<Integer> newNodes = new HashSet<>();
        Set<Integer> knownNodes = new HashSet<>();
        for (RelationChange change : work.relations) {
            if (change.before() != null) {
                knownNodes.add(change.before().node());
            } else if (change.after() != null) {
                newOids.add(change.after().oid());
                newNodes.add(change.after().node());
            }
        }
        for (RelationChange change : work.relations) {
            Relation old = change.before();
            Relation next = change.after();
            // A rewrite takes the file of a relation that it has created, and a move to another
            // tablespace copies the file. Only TRUNCATE assigns an empty one.
            if (old != null
                    && old.isUserTable()
                    && !newOids.contains(old.oid())
                    && (next == null
                            || (next.node() != old.node()
                                    && next.tablespace() == old.tablespace()
                                    && !newNodes.contains(next.node())))) {
                losses.add(
                        new Loss(
                                next == null ? ChangeKind.DROP_TABLE : ChangeKind.TRUNCATE,
                                new RelationFile(0, change.database(), old.node()),
                                old,
                                old.estimatedRows(),
                                work.locks.getOrDefault(
                                        new DatabaseObject(change.database(), old.oid()),
                                        firstLock)));
            }
        }
        while (removedFiles.hasRemaining() && !work.rewritesCatalog && losses.size() < MAX_LOSSES) {
            var file = new RelationFile(removedFiles.get(), removedFiles.get(), removedFiles.get());
            if (!knownNodes.contains(file.node())) {
                losses.add(new Loss(ChangeKind.FILE_REMOVED, file, null, 0, firstLock));
            }
        }
        losses.sort(Comparator.comparing(Loss::stop, Comparator.nullsLast(Lsn::compareTo)));
        return losses;
    }

    /// Omits deletions from TOAST tables and catalogs, and all deletions if few rows remain.
    private List<Loss> listed(Commit commit) {
        List<Loss> losses = new ArrayList<>(commit.losses());
        // The first test spares the primary a query for every small transaction.
        if (deletedRows(losses) >= minRows) {
            losses.removeIf(loss -> {
                Relation table =
                        loss.kind() == ChangeKind.DELETE ? catalogs.relation(loss.file()) : null;
                return table != null && !table.isUserTable();
            });
        }
        if (deletedRows(losses) < minRows) {
            losses.removeIf(loss -> loss.kind() == ChangeKind.DELETE);
        }
        return losses;
    }

    private static long deletedRows(List<Loss> losses) {
        return losses.stream()
                .filter(loss -> loss.kind() == ChangeKind.DELETE)
                .mapToLong(Loss::rows)
                .sum();
    }

    /// Returns the changes in the order of their commits.
    List<DestructiveChange> changes() {
        List<DestructiveChange> changes = new ArrayList<>();
        Lsn damage = null;
        for (Commit commit : commits.reversed()) {
            for (Loss loss : listed(commit).reversed()) {
                Lsn stop = loss.stop() == null ? commit.position() : loss.stop();
                // No target inside DROP DATABASE can be restored, even for another database.
                stop = damage == null ? stop : earlier(stop, damage);
                damage = loss.kind() == ChangeKind.DROP_DATABASE ? stop : damage;
                changes.add(
                        new DestructiveChange(
                                commit.time(),
                                commit.position(),
                                loss.kind(),
                                catalogs.databaseName(loss.file().database()),
                                tableName(loss),
                                loss.rows() > 0 ? Long.valueOf(loss.rows()) : null,
                                stop.equals(commit.position()) && commit.isInOrder()
                                        ? new RestoreTarget.AtTime(
                                                commit.time().minus(1, ChronoUnit.MICROS))
                                        : new RestoreTarget.AtLsn(stop)));
            }
        }
        return changes.reversed();
    }

    private @Nullable String tableName(Loss loss) {
        if (loss.kind() == ChangeKind.DROP_DATABASE) {
            return null;
        }
        Relation table = loss.relation() == null ? catalogs.relation(loss.file()) : loss.relation();
        return catalogs.tableName(loss.file(), table);
    }

    private static Lsn earlier(Lsn a, Lsn b) {
        return a.isBefore(b) ? a : b;
    }
}
