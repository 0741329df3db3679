package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// One base backup in the repository.
///
/// @param label pgBackRest's name of the backup.
/// @param type `full`, `diff` or `incr`.
/// @param references the earlier backups that a restore of this backup also needs.
/// @param stoppedAt is truncated to whole seconds.
/// @param databaseBytes the size of the data directory.
/// @param storedBytes the space that this backup adds to the repository.
/// @param hasPageErrors whether a page of the database had an invalid checksum.
public record BackupEntry(
        String label,
        String type,
        List<String> references,
        Instant startedAt,
        Instant stoppedAt,
        WalSegment firstSegment,
        WalSegment lastSegment,
        Lsn stopLsn,
        long databaseBytes,
        long storedBytes,
        boolean hasPageErrors,
        Map<String, String> annotations) {

    public static final String NOTE = "note";
    public static final String KEEP = "keep";
    public static final String OPERATION = "operation";
    public static final String SEGMENT_SIZE = "wal-segment-size";
    public static final String BLOCKS = "block-incremental";

    /// Names the standby whose files were read.
    public static final String STANDBY = "standby";

    /// Says why the primary's files were read although backups from a standby are enabled.
    public static final String FALLBACK = "fallback";

    public BackupEntry {
        references = List.copyOf(references);
        annotations = Map.copyOf(annotations);
    }

    public boolean isFull() {
        return type.equals("full");
    }

    /// Whether the backup is exempt from the retention period.
    public boolean isKept() {
        return annotations.containsKey(KEEP);
    }

    public String note() {
        return annotations.getOrDefault(NOTE, "");
    }

    public int timeline() {
        return lastSegment.timeline();
    }

    /// Returns the earliest time that is certain to be after the end of the backup.
    public Instant consistentAt() {
        return stoppedAt.plusSeconds(1);
    }
}
