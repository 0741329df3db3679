package io.tamada.features.backup.report;

import io.tamada.features.backup.catalog.BackupEntry;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One base backup.
///
/// @param type `full`, `diff` or `incr`.
/// @param references the earlier backups that a restore of this backup also needs.
/// @param databaseBytes the size of the data directory.
/// @param storedBytes the space that this backup adds to the repository.
/// @param keep whether the backup is exempt from the retention period.
/// @param pageErrors whether a page of the database had an invalid checksum.
/// @param postgresMajor the major version of PostgreSQL; 0 if the member does not report it.
/// @param standby the standby whose files were read; absent if those of the primary were read.
/// @param fallbackReason why no standby was used although `tamada.backup.from_standby` was on.
public record BackupDocument(
        String label,
        String type,
        Instant startedAt,
        Instant finishedAt,
        int timeline,
        String firstSegment,
        String lastSegment,
        String stopLsn,
        long databaseBytes,
        long storedBytes,
        List<String> references,
        boolean keep,
        boolean pageErrors,
        String note,
        int postgresMajor,
        @Nullable String standby,
        @Nullable String fallbackReason) {

    public static BackupDocument of(BackupEntry backup, int postgresMajor) {
        return new BackupDocument(
                backup.label(),
                backup.type(),
                backup.startedAt(),
                backup.stoppedAt(),
                backup.timeline(),
                backup.firstSegment().toString(),
                backup.lastSegment().toString(),
                backup.stopLsn().toString(),
                backup.databaseBytes(),
                backup.storedBytes(),
                backup.references(),
                backup.isKept(),
                backup.hasPageErrors(),
                backup.note(),
                postgresMajor,
                backup.annotations().get(BackupEntry.STANDBY),
                backup.annotations().get(BackupEntry.FALLBACK));
    }
}
