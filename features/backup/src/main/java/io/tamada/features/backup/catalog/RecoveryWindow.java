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
    /// @param to the latest time in the period's WAL, which is that of a commit or a checkpoint.
    ///     The archive does not show whether there was a later commit.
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
    /// @param after the latest time in the WAL before the gap.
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
        Instant after = null;
        boolean reachesEnd = false;
        for (int i = 0; i < runs.size(); i++) {
            ArchiveIndex.SegmentRun run = runs.get(i);
            List<BackupEntry> backups = backupsWithin(catalog, ancestry, run);
            reachesEnd = !backups.isEmpty();
            // Retention removes the WAL after a kept backup on purpose.
            if (after != null || backups.stream().anyMatch(it -> !isKeptAlone(catalog, it, run))) {
                after = end(catalog, ancestry, run, after == null ? Instant.MIN : after);
            }
            if (after != null && i + 1 < runs.size()) {
                gaps.add(
                        new WalGap(
                                ancestry.segment(run.last() + 1, size),
                                ancestry.segment(runs.get(i + 1).first() - 1, size),
                                after));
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
                Instant to = end(catalog, ancestry, run, from);
                Lsn end = ancestry.segment(run.last(), catalog.segmentSize()).end();
                ranges.add(new RecoveryRange(from, to, end, timeline, backups));
            }
        }
        return ranges;
    }

    /// Returns the latest time up to which a run is known to have every commit.
    private static Instant end(
            Catalog catalog, Ancestry ancestry, ArchiveIndex.SegmentRun run, Instant earliest) {
        WalSegment last = ancestry.segment(run.last(), catalog.segmentSize());
        return backupsWithin(catalog, ancestry, run).stream()
                .map(BackupEntry::stoppedAt)
                .reduce(
                        latest(earliest, catalog.times().ends().getOrDefault(last, earliest)),
                        RecoveryWindow::latest);
    }

    /// The time between the end of an abandoned timeline and the resumption of service belongs to
    /// no range, because the archive does not show which state the cluster had.
    private static List<RecoveryRange> rangesByTime(Catalog catalog, int timeline) {
        int rollback = latestRollback(catalog.ancestry(timeline));
        Integer abandoned = catalog.abandonedFor(rollback);
        if (abandoned == null) {
            return rangesAlong(catalog, timeline);
        }
        List<RecoveryRange> ranges = new ArrayList<>(rangesByTime(catalog, abandoned));
        for (RecoveryRange range : rangesAlong(catalog, timeline)) {
            Instant resumed = catalog.times().resumptions().getOrDefault(rollback, Instant.MAX);
            for (BackupEntry backup : range.backups()) {
                if (backup.timeline() >= rollback && backup.consistentAt().isBefore(resumed)) {
                    resumed = backup.consistentAt();
                }
            }
            boolean hasOwnBackup = range.backups().getLast().timeline() >= rollback;
            if (hasOwnBackup || !range.to().isBefore(resumed)) {
                Instant from = latest(range.from(), resumed);
                ranges.add(range.between(from, latest(from, range.to())));
            }
        }
        return ranges;
    }

    /// Returns the timeline that the latest rollback began, or 0 if there was no rollback.
    private static int latestRollback(Ancestry ancestry) {
        return ancestry.forks().reversed().stream()
                .filter(Ancestry.TimelineFork::isRollback)
                .map(ancestry::childOf)
                .findFirst()
                .orElse(0);
    }

    private static List<BackupEntry> backupsWithin(
            Catalog catalog, Ancestry ancestry, ArchiveIndex.SegmentRun run) {
        return catalog.backups().stream()
                .filter(ancestry::includes)
                .filter(backup -> backup.firstSegment().number() >= run.first())
                .filter(backup -> backup.lastSegment().number() <= run.last())
                .toList();
    }

    /// Whether the backup remains only because it, or its full backup, is exempt from the retention
    /// period. The run then ends with the backup's own WAL, or with that of a dependent backup.
    private static boolean isKeptAlone(
            Catalog catalog, BackupEntry backup, ArchiveIndex.SegmentRun run) {
        return catalog.backups().stream().anyMatch(it -> it.lastSegment().number() == run.last())
                && catalog.backups().stream()
                        .anyMatch(it ->
                                it.isKept()
                                        && (it.equals(backup)
                                                || backup.references().contains(it.label())));
    }

    private static Instant latest(Instant a, Instant b) {
        return a.isAfter(b) ? a : b;
    }
}
