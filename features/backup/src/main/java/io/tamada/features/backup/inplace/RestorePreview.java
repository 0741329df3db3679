package io.tamada.features.backup.inplace;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.BackupServices;
import io.tamada.features.backup.repository.BackupException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Describes what an in-place restore on this member would do.
///
/// @param outsideWindow why the target cannot be reached; null if it can.
/// @param obstacle why the cluster cannot be restored now, whatever the target.
/// @param backup the label of the backup that would be restored.
/// @param timeline the timeline along which the backup would be recovered.
public record RestorePreview(
        @Nullable String outsideWindow,
        @Nullable String obstacle,
        @Nullable String backup,
        long databaseBytes,
        int timeline) {

    public static final String PATH = "/v1/backups/restore-preview";

    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    /// @param request must be valid.
    public static RestorePreview of(BackupServices services, InPlaceRestoreRequest request)
            throws BackupException, InterruptedException {
        Catalog catalog =
                services.catalogs()
                        .get(MAX_AGE, READ_TIMEOUT)
                        .require("The repository is still being read. Try again.");
        int timeline = services.currentTimeline(catalog);
        WalMarker marker =
                services.cluster().isPrimaryLeader() ? expectedMarker(catalog, timeline) : null;
        return switch (request.plan(services.repositoryNumber(), catalog, timeline, marker)) {
            case RestorePlanner.RestoreChoice.Unreachable(String reason) ->
                    new RestorePreview(reason, null, null, 0, 0);
            case RestorePlanner.RestoreChoice.Reachable(RestorePlan plan) -> {
                BackupEntry backup = plan.backup();
                var site = new AgentRestoreSite(services);
                String obstacle = site.obstacle(services.cluster().lastView());
                yield new RestorePreview(
                        null,
                        obstacle == null ? site.whyNoSpace(backup) : obstacle,
                        backup.label(),
                        backup.databaseBytes(),
                        plan.timeline());
            }
        };
    }

    /// The operation begins by archiving the current WAL, which extends the window to the present.
    private static @Nullable WalMarker expectedMarker(Catalog catalog, int timeline) {
        if (!RecoveryWindow.of(catalog, timeline).reachesEnd()) {
            return null;
        }
        Lsn end = RecoveryWindow.rangesAlong(catalog, timeline).getLast().endLsn();
        return new WalMarker(
                "",
                WalSegment.containing(timeline, end, catalog.segmentSize()),
                end,
                Instant.now());
    }
}
