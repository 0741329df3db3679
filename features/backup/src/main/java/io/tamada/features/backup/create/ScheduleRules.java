package io.tamada.features.backup.create;

import io.tamada.features.backup.catalog.Ancestry;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.settings.BackupSettings;
import io.tamada.features.backup.settings.CronSchedule;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a backup is due. The decision depends on no state of the agent,
/// so a new leader makes up a backup that its predecessor has missed or has not finished.
public final class ScheduleRules {

    /// @param reason completes the sentence "A backup is due, because ...".
    record DueBackup(boolean full, String reason) {}

    private ScheduleRules() {}

    /// Returns null if no backup is due.
    ///
    /// @param tablespaceChange when the primary last created or dropped a tablespace, or null.
    static @Nullable DueBackup due(
            BackupSettings settings,
            Catalog catalog,
            int timeline,
            @Nullable Instant tablespaceChange,
            Instant now) {
        if (catalog.backups().isEmpty()) {
            return new DueBackup(true, "the repository has no backup");
        }
        Ancestry ancestry = catalog.ancestry(timeline);
        List<BackupEntry> usable = catalog.backups().stream().filter(ancestry::includes).toList();
        Instant nextFull = next(settings.fullSchedule(), settings, catalog.fullBackups());
        if (nextFull != null && !nextFull.isAfter(now)) {
            return new DueBackup(true, "the schedule calls for a full backup");
        }
        if (!RecoveryWindow.of(catalog, timeline).reachesEnd()) {
            return new DueBackup(false, "no backup can be recovered to the end of the archive");
        }
        Instant next = next(settings.schedule(), settings, usable);
        // Neither a temporary server nor a new standby can replay that change.
        if (tablespaceChange != null
                && (next != null || nextFull != null)
                && !tablespaceChange.isAfter(now)
                && usable.stream().noneMatch(it -> it.startedAt().isAfter(tablespaceChange))) {
            return new DueBackup(false, "a tablespace was created or dropped after the last one");
        }
        return next != null && !next.isAfter(now)
                ? new DueBackup(false, "the schedule calls for a differential backup")
                : null;
    }

    /// Returns the time of the next scheduled backup, which is in the past if it is overdue, or
    /// null if both schedules are off or there is no backup yet.
    public static @Nullable Instant nextBackup(BackupSettings settings, Catalog catalog) {
        Instant nextFull = next(settings.fullSchedule(), settings, catalog.fullBackups());
        Instant next = next(settings.schedule(), settings, catalog.backups());
        return next == null || (nextFull != null && nextFull.isBefore(next)) ? nextFull : next;
    }

    /// The time is counted from the end of the newest backup, so that a backup that takes longer
    /// than the interval is not followed by another one immediately.
    private static @Nullable Instant next(
            String schedule, BackupSettings settings, List<BackupEntry> backups) {
        return backups.isEmpty()
                ? null
                : CronSchedule.nextAfter(
                        schedule, settings.timeZone(), backups.getLast().stoppedAt());
    }
}
