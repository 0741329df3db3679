package io.tamada.features.backup.report;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of WAL archiving on the primary.
///
/// @param member the member that runs the primary.
/// @param pendingSegments the number of complete WAL segments that are not archived yet.
/// @param pendingBytes the size of those segments.
/// @param lagSeconds how long the oldest of those segments has been waiting; 0 if there is none.
/// @param lastArchivedAt when the primary has last archived a file.
/// @param archivedLsn the position before which no member needs to keep WAL for the archive.
/// @param discardedAt when unarchived WAL was last discarded to keep the disk from filling up.
/// @param problem why archiving is not working; absent if it works.
public record ArchiverStatus(
        String member,
        long pendingSegments,
        long pendingBytes,
        long lagSeconds,
        @Nullable Instant lastArchivedAt,
        @Nullable String archivedLsn,
        @Nullable Instant discardedAt,
        @Nullable String problem) {

    public static final String PATH = "/v1/backups/archiver";
}
