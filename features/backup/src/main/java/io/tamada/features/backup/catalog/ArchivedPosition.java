package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import org.jspecify.annotations.Nullable;

/// The position before which the primary has nothing left to archive. Later segments reach the
/// repository in any order, so one that is missing among them is not a gap yet.
public record ArchivedPosition(int timeline, Lsn position) {

    /// PostgreSQL regards segments as archived in ascending order.
    public static @Nullable ArchivedPosition after(@Nullable WalMarker archived) {
        return archived == null
                ? null
                : new ArchivedPosition(archived.segment().timeline(), archived.segment().end());
    }

    /// Returns the catalog without the segments that have overtaken one that is still queued.
    public Catalog limit(Catalog catalog) {
        long first = position.value() / catalog.segmentSize();
        for (BackupEntry backup : catalog.backups()) {
            if (backup.timeline() == timeline) {
                // A backup must not lose its own WAL.
                first = Math.max(first, backup.lastSegment().number() + 1);
            }
        }
        return catalog.withArchive(
                catalog.archive()
                        .endingAtGapFrom(new WalSegment(timeline, first, catalog.segmentSize())));
    }
}
