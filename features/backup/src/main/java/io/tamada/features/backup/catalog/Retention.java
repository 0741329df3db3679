package io.tamada.features.backup.catalog;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Decides which backups are no longer needed. Tamada decides this instead of pgBackRest, which
/// cannot exempt a backup, and would count a backup on an abandoned timeline.
///
/// @param expired the labels of the full backups to remove, with the backups that depend on them.
/// @param continuousFullBackups how many of the newest full backups need all WAL since their
///     start; 0 if no WAL may be removed.
public record Retention(List<String> expired, int continuousFullBackups) {

    public Retention {
        expired = List.copyOf(expired);
    }

    /// Keeps the newest full backup from which the start of the period can be reached, and
    /// everything after it. While there is no such backup, nothing expires.
    ///
    /// @param timeline the cluster's current timeline.
    /// @param periodStart the earliest time that must stay restorable.
    public static Retention of(Catalog catalog, int timeline, Instant periodStart) {
        List<BackupEntry> full = catalog.backups().stream().filter(BackupEntry::isFull).toList();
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
        if (oldestNeeded < 0) {
            return new Retention(List.of(), 0);
        }
        // The whole period is covered without the backups of a former major version.
        List<String> expired = new ArrayList<>(catalog.superseded());
        full.subList(0, oldestNeeded).stream()
                .filter(backup -> !backup.isKept())
                .map(BackupEntry::label)
                .forEach(expired::add);
        return new Retention(expired, full.size() - oldestNeeded);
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
