package io.tamada.features.backup.catalog;

import io.tamada.core.wal.Lsn;
import java.nio.file.Path;
import java.time.Instant;

/// The state to which a cluster is restored.
public sealed interface RestoreTarget {

    /// Includes every transaction that has committed at or before this time.
    record AtTime(Instant time) implements RestoreTarget {}

    /// Includes the WAL before this position.
    record AtLsn(Lsn position) implements RestoreTarget {}

    /// The earliest consistent state of a backup.
    record AtBackup(String label) implements RestoreTarget {}

    /// Includes all archived WAL.
    record Latest() implements RestoreTarget {}

    /// Includes every transaction of the diverged WAL that a member has kept. No text selects this
    /// target, and [DivergedTimeline] plans it.
    ///
    /// @param directory has WAL files that override those in the archive.
    /// @param lastRecord the position of the last record that is replayed.
    record EndOfDivergedWal(Path directory, Lsn lastRecord) implements RestoreTarget {}

    /// Returns the form that [RestoreTargets#parse] reads back, whatever the time and the zone.
    default String text() {
        return switch (this) {
            case AtTime(Instant time) -> time.toString();
            case AtLsn(Lsn position) -> position.toString();
            case AtBackup(String label) -> label;
            case Latest() -> "latest";
            case EndOfDivergedWal(_, Lsn lastRecord) -> lastRecord.toString();
        };
    }
}
