package io.tamada.features.backup.scratch;

import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.WalMarkers;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;

/// Writes a marker on the primary, and waits until PostgreSQL has archived it.
public final class ArchivedMarker {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private ArchivedMarker() {}

    /// The caller checks in the catalog that the segment has really reached the repository.
    ///
    /// @param primary a superuser's connection in autocommit mode.
    public static WalMarker write(SqlSession primary, String name, Duration timeout)
            throws SqlFailure, BackupException, InterruptedException {
        WalMarker marker = WalMarkers.write(primary, name);
        String isPending =
                "SELECT size FROM pg_catalog.pg_stat_file('pg_wal/archive_status/%s.ready', true)"
                        .formatted(marker.segment());
        long begun = System.nanoTime();
        while (primary.value(isPending) != null) {
            if (System.nanoTime() - begun > timeout.toNanos()) {
                throw new BackupException(
                        "The primary has not archived the WAL segment %s within %d s. See tamada backup status."
                                .formatted(marker.segment(), timeout.toSeconds()));
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return marker;
    }
}
