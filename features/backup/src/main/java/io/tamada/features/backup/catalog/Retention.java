package io.tamada.features.backup.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Decides which backups and which WAL are no longer needed. Tamada decides this instead of
/// pgBackRest, which cannot exempt a backup, and would count a backup on an abandoned timeline.
///
/// @param expired the labels of the backups to remove, oldest first.
/// @param walEnds the last segment that a backup needs, by its label. Every other backup that
///     remains needs all WAL since its start.
public record Retention(List<String> expired, Map<String, WalSegment> walEnds) {

    public Retention {
        expired = List.copyOf(expired);
        walEnds = Map.copyOf(walEnds);
    }

    /// Keeps the newest full backup from which the start of the period can be reached, and
    /// everything after it, whatever its major version. While there is no such backup, nothing
    /// expires. An older backup that is kept retains only the WAL that makes it consistent.
    ///
    /// @param timeline the cluster's current timeline.
    /// @param periodStart the earliest time that must stay restorable.
    public static Retention of(Catalog catalog, int timeline, Instant periodStart) {
        List<String> expired = new ArrayList<>();
        Map<String, WalSegment> walEnds = new HashMap<>();
        boolean isCovered = false;
        for (Catalog version : catalog.all().reversed()) {
            List<BackupEntry> full = version.fullBackups();
            int along = version.equals(catalog) ? timeline : version.newestTimeline();
            int oldestNeeded =
                    isCovered ? full.size() : oldestNeeded(version, full, along, periodStart);
            isCovered |= oldestNeeded >= 0;
            walEnds.putAll(endsOfKeptWal(version));
            for (BackupEntry backup : version.backups().reversed()) {
                int index = indexOfFull(full, backup);
                if (index < 0 || index >= oldestNeeded) {
                    continue;
                }
                if (version.backups().stream()
                        .anyMatch(it -> it.isKept() && needs(it, backup.label()))) {
                    walEnds.put(backup.label(), backup.lastSegment());
                } else {
                    expired.addFirst(backup.label());
                }
            }
        }
        walEnds.keySet().removeIf(expired::contains);
        return new Retention(expired, walEnds);
    }

    /// Removes one backup with those that depend on it, and the WAL that no other backup needs.
    public static Retention deleting(Catalog catalog, String label) {
        List<String> expired = new ArrayList<>();
        Map<String, WalSegment> walEnds = new HashMap<>();
        for (Catalog version : catalog.all()) {
            version.backups().stream()
                    .filter(it -> needs(it, label))
                    .forEach(it -> expired.add(it.label()));
            walEnds.putAll(endsOfKeptWal(version.without(it -> needs(it, label))));
        }
        return new Retention(expired, walEnds);
    }

    private static boolean needs(BackupEntry backup, String label) {
        return backup.label().equals(label) || backup.references().contains(label);
    }

    /// Finds the kept backups after which an earlier expiry has removed the WAL, and the
    /// differential backups on them. Returns the last segment of each, by its label.
    public static Map<String, WalSegment> endsOfKeptWal(Catalog catalog) {
        List<BackupEntry> backups = catalog.backups();
        List<String> kept =
                backups.stream().filter(BackupEntry::isKept).map(BackupEntry::label).toList();
        Map<String, WalSegment> ends = new HashMap<>();
        WalSegment end = null;
        for (BackupEntry backup : backups.reversed()) {
            WalSegment last = backup.lastSegment();
            ArchiveIndex archive = catalog.archive();
            if (backup.equals(backups.getLast())
                    || kept.stream().noneMatch(it -> needs(backup, it))) {
                end = null;
            } else if (archive.timelines().stream()
                    .noneMatch(it ->
                            archive.contains(new WalSegment(it, last.number() + 1, last.size())))) {
                end = last;
            } else if (end != null && !Objects.equals(archive.run(last), archive.run(end))) {
                end = null;
            }
            if (end != null) {
                ends.put(backup.label(), end);
            }
        }
        return ends;
    }

    /// Returns the index of the oldest full backup that the period needs, or -1 if the period
    /// begins before these backups.
    private static int oldestNeeded(
            Catalog catalog, List<BackupEntry> full, int timeline, Instant periodStart) {
        List<RecoveryWindow.RecoveryRange> ranges = RecoveryWindow.of(catalog, timeline).ranges();
        // These are the backups from which some time up to the start of the period is restored.
        List<BackupEntry> bases =
                ranges.stream()
                        .filter(range -> !range.from().isAfter(periodStart))
                        .reduce((_, later) -> later)
                        .map(RecoveryWindow.RecoveryRange::backups)
                        .orElse(List.of());
        int oldestNeeded = -1;
        for (BackupEntry base : bases) {
            if (!base.consistentAt().isAfter(periodStart)) {
                oldestNeeded = indexOfFull(full, base);
            }
        }
        // A rollback can make the present depend on an even older backup.
        for (var range : ranges) {
            if (range.from().isAfter(periodStart)) {
                BackupEntry base =
                        range.backups().stream()
                                .filter(backup -> !backup.consistentAt().isAfter(range.from()))
                                .reduce((_, later) -> later)
                                .orElse(range.backups().getFirst());
                oldestNeeded = Math.min(oldestNeeded, indexOfFull(full, base));
            }
        }
        return oldestNeeded;
    }

    /// The label of a differential backup begins with the label of its full backup.
    private static int indexOfFull(List<BackupEntry> full, BackupEntry backup) {
        for (int i = 0; i < full.size(); i++) {
            if (backup.label().startsWith(full.get(i).label())) {
                return i;
            }
        }
        return -1;
    }
}
