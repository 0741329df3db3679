package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RecoveryWindow.RecoveryRange;
import io.tamada.features.backup.catalog.RestorePlanner.RestoreChoice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An abandoned timeline whose last segments are on a member instead of in the archive.
///
/// @param ancestry overrides the history file in the archive, which may be that of another timeline
///     with the same number.
/// @param fork the position up to which the timeline is part of the cluster's history.
public record DivergedTimeline(
        String systemId, Ancestry ancestry, Lsn fork, List<WalSegment> segments) {

    public DivergedTimeline {
        segments = List.copyOf(segments);
    }

    /// Returns null if the repository has a backup from which this timeline descends.
    public @Nullable String whyNoBackup(Catalog catalog) {
        return catalog.all().stream().anyMatch(it -> !withSegments(it).backups().isEmpty())
                ? null
                : "The repository has no backup that had ended before timeline %d diverged at %s, so the WAL cannot be restored."
                        .formatted(ancestry.timeline(), fork);
    }

    public RestoreChoice plan(Catalog catalog, RestoreTarget.EndOfDivergedWal target) {
        for (Catalog version : catalog.all()) {
            Catalog extended = withSegments(version);
            for (RecoveryRange range : RecoveryWindow.rangesAlong(extended, ancestry.timeline())) {
                if (target.lastRecord().isBefore(range.endLsn())) {
                    return new RestoreChoice.Reachable(
                            new RestorePlan(
                                    extended,
                                    range.backups().reversed(),
                                    ancestry.timeline(),
                                    target,
                                    range.endLsn()));
                }
            }
        }
        String reason = whyNoBackup(catalog);
        return new RestoreChoice.Unreachable(
                reason == null
                        ? "The diverged WAL cannot be restored, because some of the WAL between the latest earlier backup and %s is neither in the archive nor kept. If the leader is still archiving, repeat the command later."
                                .formatted(target.lastRecord())
                        : reason);
    }

    /// Returns the catalog as if the archive had this timeline, and only the backups before it.
    private Catalog withSegments(Catalog version) {
        Map<Integer, Ancestry> histories = new HashMap<>(version.histories());
        if (!ancestry.forks().isEmpty()) {
            histories.put(ancestry.timeline(), ancestry);
        }
        Catalog extended =
                version.withHistories(histories).withArchive(version.archive().plus(segments));
        Ancestry known = extended.ancestry(ancestry.timeline());
        return extended.without(backup ->
                !version.systemId().equals(systemId)
                        || !known.includes(backup)
                        || backup.stopLsn().isAfter(fork));
    }
}
