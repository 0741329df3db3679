package io.tamada.features.backup.scratch;

import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.member.WalMarkers;
import io.tamada.features.backup.report.ArchiverStatus;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes a marker on the primary, and waits until PostgreSQL has archived it.
public final class ArchivedMarker {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private ArchivedMarker() {}

    /// Like [#write], but waits for the second repository.
    ///
    /// @param archiver asks the leader for the state of its archiving to that repository.
    public static WalMarker writeToSecond(
            SqlSession primary,
            String name,
            Duration timeout,
            Supplier<@Nullable ArchiverStatus> archiver)
            throws SqlFailure, BackupException, InterruptedException {
        return write(
                RepositoryNumber.SECOND,
                primary,
                name,
                timeout,
                marker -> {
                    ArchiverStatus status = archiver.get();
                    String archived = status == null ? null : status.archivedLsn();
                    return archived == null || Lsn.parse(archived).isBefore(marker.segment().end());
                });
    }

    private interface PendingCheck {
        boolean isPending(WalMarker marker) throws SqlFailure;
    }

    /// The caller checks in the catalog that the segment has really reached the repository.
    ///
    /// @param primary a superuser's connection in autocommit mode.
    public static WalMarker write(SqlSession primary, String name, Duration timeout)
            throws SqlFailure, BackupException, InterruptedException {

        return write(
                RepositoryNumber.FIRST,
                primary,
                name,
                timeout,
                marker ->
                        primary.value(
                                        "SELECT size FROM pg_catalog.pg_stat_file('pg_wal/archive_status/%s.ready', true)"
                                                .formatted(marker.segment()))
                                != null);
    }

    private static WalMarker write(
            RepositoryNumber number,
            SqlSession primary,
            String name,
            Duration timeout,
            PendingCheck check)
            throws SqlFailure, BackupException, InterruptedException {
        WalMarker marker = WalMarkers.write(primary, name);
        Deadline deadline = Deadline.after(timeout);
        while (check.isPending(marker)) {
            if (deadline.hasPassed()) {
                throw new BackupException(
                        "The primary has not archived the WAL segment %s within %d s. See %s."
                                .formatted(
                                        marker.segment(),
                                        timeout.toSeconds(),
                                        number.command("backup status")));
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return marker;
    }
}
