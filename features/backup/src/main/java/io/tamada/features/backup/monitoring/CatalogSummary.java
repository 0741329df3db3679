package io.tamada.features.backup.monitoring;

import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.create.ScheduleRules;
import io.tamada.features.backup.settings.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the metrics report about a repository. The leader stores it in etcd, so that its successor
/// can report it even if the repository has become unreachable.
///
/// @param repository the location of the repository.
/// @param readAt when the repository was read.
/// @param nextBackupAt is in the past if a backup is due.
/// @param recoverable whether a backup can be recovered to the end of the archived WAL.
record CatalogSummary(
        String repository,
        Instant readAt,
        @Nullable BackupSummary lastBackup,
        @Nullable BackupSummary lastFullBackup,
        @Nullable Instant nextBackupAt,
        @Nullable Instant windowStart,
        @Nullable Instant windowEnd,
        int gaps,
        boolean recoverable) {

    /// The name of the summary in etcd.
    static final String RECORD = "summary";

    record BackupSummary(
            Instant startedAt, Instant finishedAt, long databaseBytes, long storedBytes) {

        long seconds() {
            return Duration.between(startedAt, finishedAt).toSeconds();
        }
    }

    /// @param timeline the cluster's current timeline.
    static CatalogSummary of(
            BackupSettings settings, Catalog catalog, Instant readAt, int timeline) {
        // The earlier periods remain restorable while the archive does not know a new timeline.
        int archived =
                catalog.histories().containsKey(timeline)
                        ? timeline
                        : Math.min(timeline, catalog.newestTimeline());
        RecoveryWindow window = RecoveryWindow.of(catalog, archived);
        List<RecoveryWindow.RecoveryRange> ranges = window.ranges();
        return new CatalogSummary(
                Objects.requireNonNull(settings.repository()).location(),
                readAt,
                last(catalog.backups()),
                last(catalog.fullBackups()),
                ScheduleRules.nextBackup(settings, catalog),
                ranges.isEmpty() ? null : ranges.getFirst().from(),
                ranges.isEmpty() ? null : ranges.getLast().to(),
                window.gaps().size(),
                window.reachesEnd() && archived == timeline);
    }

    /// Returns the summary that was read later, or the first one if both were read at once.
    static @Nullable CatalogSummary newer(
            @Nullable CatalogSummary first, @Nullable CatalogSummary second) {
        return first == null || (second != null && second.readAt().isAfter(first.readAt()))
                ? second
                : first;
    }

    private static @Nullable BackupSummary last(List<BackupEntry> backups) {
        if (backups.isEmpty()) {
            return null;
        }
        BackupEntry last = backups.getLast();
        return new BackupSummary(
                last.startedAt(), last.stoppedAt(), last.databaseBytes(), last.storedBytes());
    }
}
