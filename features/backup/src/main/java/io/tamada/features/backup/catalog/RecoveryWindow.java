package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// The periods to which a cluster can be restored, and the gaps between them.
///
/// A period after a rollback is restored along the timeline that the rollback began. A period
/// before it is restored along the timeline that was abandoned. A time therefore always means the
/// state that the cluster had at that time.
///
/// @param ranges oldest first.
/// @param gaps the missing WAL along the current timeline, after the oldest usable backup.
/// @param reachesEnd whether a backup can be recovered to the end of the current timeline's WAL.
public record RecoveryWindow(List<RecoveryRange> ranges, List<WalGap> gaps, boolean reachesEnd) {

    /// A period in which every point can be restored.
    ///
    /// @param to when the last segment was archived. If archiving was delayed, the segment's last
    ///     commit is earlier, and a recovery to a time in between fails.
    /// @param endLsn the position after the last segment.
    /// @param timeline the timeline to recover along.
    /// @param backups the backups from which the recovery can start, oldest first.
    public record RecoveryRange(
            Instant from, Instant to, Lsn endLsn, int timeline, List<BackupEntry> backups) {

        public RecoveryRange {
            backups = List.copyOf(backups);
        }

        RecoveryRange between(Instant newFrom, Instant newTo) {
            return new RecoveryRange(newFrom, newTo, endLsn, timeline, backups);
        }
    }

    /// Consecutive segments that are missing from the archive.
    ///
    /// @param after when the segment before the gap was archived.
    public record WalGap(WalSegment first, WalSegment last, Instant after) {}

    public RecoveryWindow {
        ranges = List.copyOf(ranges);
        gaps = List.copyOf(gaps);
    }

    /// @param timeline the cluster's current timeline.
    public static RecoveryWindow of(Catalog catalog, int timeline) {
        Ancestry ancestry = catalog.ancestry(timeline);
        long size = catalog.segmentSize();
        List<ArchiveIndex.SegmentRun> runs = catalog.archive().along(ancestry, size);
        List<WalGap> gaps = new ArrayList<>();
        boolean isAfterBackup = false;
        boolean reachesEnd = false;
        for (int i = 0; i < runs.size(); i++) {
            ArchiveIndex.SegmentRun run = runs.get(i);
            List<BackupEntry> backups = backupsWithin(catalog, ancestry, run);
            reachesEnd = !backups.isEmpty();
            // Retention removes the WAL after a kept backup on purpose.
            isAfterBackup |= backups.stream().anyMatch(backup -> !isAlone(backup, run));
            if (isAfterBackup && i + 1 < runs.size()) {
                gaps.add(
                        new WalGap(
                                ancestry.segment(run.last() + 1, size),
                                ancestry.segment(runs.get(i + 1).first() - 1, size),
                                run.archivedAt()));
            }
        }
        return new RecoveryWindow(rangesByTime(catalog, timeline), gaps, reachesEnd);
    }

    /// Returns the ranges along one timeline, regardless of when the cluster was on it.
    public static List<RecoveryRange> rangesAlong(Catalog catalog, int timeline) {
        Ancestry ancestry = catalog.ancestry(timeline);
        List<RecoveryRange> ranges = new ArrayList<>();
        for (var run : catalog.archive().along(ancestry, catalog.segmentSize())) {
            List<BackupEntry> backups = backupsWithin(catalog, ancestry, run);
            if (!backups.isEmpty()) {
                Instant from = backups.getFirst().consistentAt();
                Instant to = latest(run.archivedAt(), backups.getLast().consistentAt());
                Lsn end = ancestry.segment(run.last(), catalog.segmentSize()).end();
                ranges.add(new RecoveryRange(from, to, end, timeline, backups));
            }
        }
        return ranges;
    }

    private static List<RecoveryRange> rangesByTime(Catalog catalog, int timeline) {
        int rollback = latestRollback(catalog.ancestry(timeline));
        Catalog.ArchivedHistory history = catalog.histories().get(rollback);
        Integer abandoned = catalog.archive().timelines().lower(rollback);
        if (history == null || abandoned == null) {
            return rangesAlong(catalog, timeline);
        }
        Instant boundary = history.archivedAt();
        List<RecoveryRange> ranges = new ArrayList<>();
        for (RecoveryRange range : rangesByTime(catalog, abandoned)) {
            if (range.from().isBefore(boundary)) {
                ranges.add(
                        range.to().isAfter(boundary)
                                ? range.between(range.from(), boundary)
                                : range);
            }
        }
        for (RecoveryRange range : rangesAlong(catalog, timeline)) {
            if (!range.to().isBefore(boundary)) {
                ranges.add(range.between(latest(range.from(), boundary), range.to()));
            }
        }
        return ranges;
    }

    /// Returns the timeline that the latest rollback began, or 0 if there was no rollback.
    private static int latestRollback(Ancestry ancestry) {
        int child = ancestry.timeline();
        for (Ancestry.TimelineFork fork : ancestry.forks().reversed()) {
            if (fork.isRollback()) {
                return child;
            }
            child = fork.parent();
        }
        return 0;
    }

    private static List<BackupEntry> backupsWithin(
            Catalog catalog, Ancestry ancestry, ArchiveIndex.SegmentRun run) {
        return catalog.backups().stream()
                .filter(ancestry::includes)
                .filter(backup -> backup.firstSegment().number() >= run.first())
                .filter(backup -> backup.lastSegment().number() <= run.last())
                .toList();
    }

    private static boolean isAlone(BackupEntry backup, ArchiveIndex.SegmentRun run) {
        return backup.isKept() && backup.lastSegment().number() == run.last();
    }

    private static Instant latest(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }
}
