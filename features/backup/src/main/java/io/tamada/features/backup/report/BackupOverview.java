package io.tamada.features.backup.report;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The backups of a cluster, and what can be restored from them.
///
/// @param repository the location of the repository; absent if backups are not configured.
/// @param current whether the repository was read as recently as the request has asked. If it was
///     not, a read is in progress, and the request can be repeated.
/// @param readAt when the repository was last read successfully.
/// @param problem why the latest read of the repository has failed. Without a repository, the
///     leader reports here why its automatic setup has not succeeded.
/// @param backups oldest first, including those from before a major upgrade.
/// @param window the periods to which the cluster can be restored, oldest first.
/// @param gaps the WAL that is missing from the archive.
/// @param recoverable whether a backup can be recovered to the end of the archived WAL.
/// @param archiver absent if the cluster has no primary that responds.
/// @param proof the latest test restore.
public record BackupOverview(
        @Nullable String repository,
        boolean encrypted,
        String schedule,
        String fullSchedule,
        String timeZone,
        long retentionSeconds,
        @Nullable Instant nextBackupAt,
        boolean current,
        @Nullable Instant readAt,
        @Nullable String problem,
        List<BackupDocument> backups,
        List<RestorablePeriod> window,
        List<MissingWal> gaps,
        boolean recoverable,
        @Nullable ArchiverStatus archiver,
        @Nullable ProofResult proof) {

    public static final String PATH = "/v1/backups";

    /// A period in which every point can be restored.
    ///
    /// @param timeline the timeline along which the period is recovered.
    /// @param postgresMajor the major version of PostgreSQL that restores the period; 0 if the
    ///     member does not report it.
    public record RestorablePeriod(Instant from, Instant to, int timeline, int postgresMajor) {}

    /// Consecutive WAL segments that are missing from the archive.
    ///
    /// @param after the latest time in the WAL before the gap.
    public record MissingWal(String firstSegment, String lastSegment, Instant after) {}
}
