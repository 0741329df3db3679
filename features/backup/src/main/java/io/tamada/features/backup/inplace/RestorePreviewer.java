package io.tamada.features.backup.inplace;

import io.tamada.core.wal.Lsn;
import io.tamada.features.api.ClusterAccess;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RecoveryWindow;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlan;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.CurrentTimeline;
import io.tamada.features.backup.repository.BackupException;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Determines what an in-place restore on this member would do.
public record RestorePreviewer(
        RepositoryNumber number,
        ClusterAccess cluster,
        CatalogCache catalogs,
        CurrentTimeline currentTimeline,
        AgentRestoreSite site) {

    private static final Duration MAX_AGE = Duration.ofMinutes(1);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);

    /// @param request must be valid.
    public RestorePreview preview(InPlaceRestoreRequest request)
            throws BackupException, InterruptedException {
        Catalog catalog =
                catalogs.get(MAX_AGE, READ_TIMEOUT)
                        .require("The repository is still being read. Try again.");
        int timeline = currentTimeline.of(catalog);
        WalMarker marker = cluster.isPrimaryLeader() ? expectedMarker(catalog, timeline) : null;
        return switch (request.plan(number, catalog, timeline, marker)) {
            case RestorePlanner.RestoreChoice.Unreachable(String reason) ->
                    new RestorePreview(reason, null, null, 0, 0);
            case RestorePlanner.RestoreChoice.Reachable(RestorePlan plan) -> {
                BackupEntry backup = plan.backup();

                String obstacle = site.obstacle(cluster.lastView());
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
