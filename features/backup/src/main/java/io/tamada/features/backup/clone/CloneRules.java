package io.tamada.features.backup.clone;

import io.tamada.command.ReadableUnits;
import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.Ancestry.TimelineFork;
import io.tamada.features.backup.catalog.ArchiveIndex.SegmentRun;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.postgres.copy.CloneFacts;
import io.tamada.postgres.server.UpstreamWal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses between the repository and pg_basebackup. Every reason completes the sentence "This
/// method is used, because ...".
final class CloneRules {

    /// pg_basebackup copies less than this in about ten seconds.
    static final long MIN_DATABASE_BYTES = 1L << 30;

    /// One process replays the WAL, which takes about twice as long as copying as many bytes. The
    /// database may be this many times larger than the WAL before pg_basebackup is faster. A delta
    /// restore leaves more time for the replay.
    private static final int DATABASE_PER_WAL = 4;

    private static final int DATABASE_PER_WAL_WITH_DELTA = 2;

    sealed interface CloneVerdict {}

    record UseBaseBackup(String reason) implements CloneVerdict {}

    /// @param end the first segment after the backup that is not fetched from the archive.
    record UseBackup(BackupEntry backup, WalSegment end, String reason) implements CloneVerdict {

        long walBytes() {
            return end.start().bytesSince(backup.firstSegment().start());
        }
    }

    private CloneRules() {}

    /// Returns why pg_basebackup is used whatever the repository contains, or null.
    static @Nullable String withoutCatalog(CloneMethod method, long databaseBytes) {
        if (method == CloneMethod.BASEBACKUP) {
            return "tamada.backup.clone_method is basebackup";
        }
        return method == CloneMethod.AUTO && databaseBytes > 0 && databaseBytes < MIN_DATABASE_BYTES
                ? "the databases have only " + ReadableUnits.bytes(databaseBytes)
                : null;
    }

    static CloneVerdict choose(CloneMethod method, CloneFacts facts, Catalog catalog) {
        UpstreamWal upstream = facts.upstream();
        Ancestry ancestry = ancestry(upstream);
        BackupEntry newest =
                catalog.backups().reversed().stream()
                        .filter(it -> ancestry.includes(it) && !it.hasPageErrors())
                        .filter(it -> !it.stopLsn().isAfter(upstream.position()))
                        .findFirst()
                        .orElse(null);
        if (newest == null) {
            return new UseBaseBackup(
                    "the repository has no intact backup in the history of timeline "
                            + upstream.timeline());
        }
        long size = facts.databaseBytes() > 0 ? facts.databaseBytes() : newest.databaseBytes();
        String certain = withoutCatalog(method, size);
        CloneVerdict verdict =
                certain == null ? verify(newest, facts, catalog) : new UseBaseBackup(certain);
        if (method == CloneMethod.REPOSITORY || !(verdict instanceof UseBackup usable)) {
            return verdict;
        }
        if (newest.databaseBytes() / 2 > size) {
            return new UseBaseBackup(
                    "the databases have shrunk to %s since the backup %s"
                            .formatted(ReadableUnits.bytes(size), newest.label()));
        }
        long replayed = upstream.position().bytesSince(newest.firstSegment().start());
        String sizes =
                "the databases have %s, and the backup %s needs %s of WAL"
                        .formatted(
                                ReadableUnits.bytes(size),
                                newest.label(),
                                ReadableUnits.bytes(replayed));
        int ratio = facts.hasOldFiles() ? DATABASE_PER_WAL_WITH_DELTA : DATABASE_PER_WAL;
        return replayed > size / ratio
                ? new UseBaseBackup(sizes + ", whose replay would take longer")
                : new UseBackup(newest, usable.end(), sizes.replace(" " + newest.label(), ""));
    }

    /// Checks that a standby which is restored from this backup follows the upstream's history.
    /// The caller must also check that the upstream has the WAL from [UseBackup#end] on.
    static CloneVerdict verify(BackupEntry backup, CloneFacts facts, Catalog catalog) {
        UpstreamWal upstream = facts.upstream();
        long size = upstream.segmentSize();
        Ancestry ancestry = ancestry(upstream);
        if (!catalog.systemId().equals(upstream.system())
                || catalog.postgresMajor() != facts.major()
                || catalog.segmentSize() != size) {
            return new UseBaseBackup(
                    "the backups belong to another system identifier or version of PostgreSQL");
        }
        if (!ancestry.includes(backup) || !hasSameTimelines(catalog, ancestry)) {
            return new UseBaseBackup(
                    "the repository has another history of timeline " + upstream.timeline());
        }
        long first = backup.firstSegment().number();
        long missing = first;
        for (SegmentRun run : catalog.archive().along(ancestry, size)) {
            if (run.first() <= first && first <= run.last()) {
                missing = run.last() + 1;
            }
        }
        long consistent = backup.lastSegment().number() + 1;
        if (missing < consistent) {
            return new UseBaseBackup(
                    "the archive lacks the WAL segment %s of the backup %s"
                            .formatted(ancestry.segment(missing, size), backup.label()));
        }
        // The standby must not get ahead of its upstream.
        long end = Math.clamp(upstream.position().value() / size, consistent, missing);
        var usable =
                new UseBackup(
                        backup,
                        ancestry.segment(end, size),
                        "tamada.backup.clone_method is repository");
        return usable.walBytes() > facts.freeWalBytes() / 2
                ? new UseBaseBackup(
                        "the %s of WAL since the backup %s would fill more than half of the free disk space"
                                .formatted(ReadableUnits.bytes(usable.walBytes()), backup.label()))
                : usable;
    }

    static Ancestry ancestry(UpstreamWal upstream) {
        return new Ancestry(
                upstream.timeline().id(),
                upstream.history().entries().stream()
                        .map(it -> new TimelineFork(it.timeline().id(), it.switchPoint(), ""))
                        .toList());
    }

    /// Two promotions can take the same timeline number, and their segments have the same names.
    private static boolean hasSameTimelines(Catalog catalog, Ancestry ancestry) {
        List<TimelineFork> forks = ancestry.forks();
        for (TimelineFork fork : forks) {
            Ancestry archived = catalog.histories().get(ancestry.childOf(fork));
            TimelineFork other = archived == null ? fork : archived.forks().getLast();
            if (other.parent() != fork.parent() || !other.position().equals(fork.position())) {
                return false;
            }
        }
        return true;
    }
}
