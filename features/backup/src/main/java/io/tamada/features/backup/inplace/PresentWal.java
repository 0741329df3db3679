package io.tamada.features.backup.inplace;

import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ControlData;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.wal.Lsn;
import io.tamada.features.backup.catalog.Catalog;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.catalog.RestorePlanner;
import io.tamada.features.backup.catalog.RestoreTarget;
import io.tamada.features.backup.catalog.WalMarker;
import io.tamada.features.backup.catalog.WalSegment;
import io.tamada.features.backup.member.ArchiveQueue;
import io.tamada.features.backup.member.CatalogCache;
import io.tamada.features.backup.member.LocalRepository;
import io.tamada.features.backup.member.MemberServer;
import io.tamada.features.backup.member.WalMarkers;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.scratch.RepairedCatalog;
import io.tamada.platform.runtime.Deadline;
import io.tamada.postgres.files.ControlFile;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.postgres.sql.SqlSession;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Makes sure that the archive has the WAL of the primary that a restore replaces.
///
/// A primary that archives closes its current segment at a clean shutdown, and writes only the
/// shutdown checkpoint to the next one. That next segment is not archived: it contains no commit,
/// and the primary continues it if the restore is undone.
public record PresentWal(
        RepositoryNumber number,
        TimeSource clock,
        MemberServer localServer,
        LocalRepository localRepository,
        CatalogCache catalogs) {

    private static final Duration SQL_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration ARCHIVE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    private static final String MARKER = "tamada-restore";

    /// The size of `XLogLongPageHeaderData`, after which the first record of a segment begins.
    private static final int SEGMENT_HEADER_BYTES = 40;

    /// The offsets of `xlp_seg_size` and of the first record's `xl_prev` in a segment.
    private static final int SEGMENT_SIZE_OFFSET = 32;

    private static final int PREVIOUS_RECORD_OFFSET = SEGMENT_HEADER_BYTES + 8;

    /// Writes a marker, and waits until the state at that marker can be restored.
    WalMarker archiveUpToNow() throws BackupException, InterruptedException {
        WalMarker marker = mark();
        Deadline deadline = Deadline.after(ARCHIVE_TIMEOUT, clock);
        Catalog catalog = catalogs.require(Duration.ZERO);
        while (!catalog.archive().contains(marker.segment())) {
            if (deadline.hasPassed()) {
                throw new BackupException(
                        "The primary has not archived the WAL segment %s within %d s. Run %s."
                                .formatted(
                                        marker.segment(),
                                        ARCHIVE_TIMEOUT.toSeconds(),
                                        number.command("backup status")));
            }
            Thread.sleep(POLL_INTERVAL);
            catalog = catalogs.require(Duration.ZERO);
        }
        Lsn position = new Lsn(marker.position().value() - 1);
        int timeline = marker.segment().timeline();
        if (!reaches(catalog, timeline, position)
                && !reaches(repairedCatalog(marker), timeline, position)) {
            throw new BackupException(
                    "The present state could not be restored again, because the archive has a gap after the latest backup. Run %s first."
                            .formatted(number.command("backup create")));
        }
        return marker;
    }

    private Catalog repairedCatalog(WalMarker marker) throws BackupException, InterruptedException {
        try (SqlSession connection = localServer.connect(SQL_TIMEOUT)) {
            return RepairedCatalog.read(connection, marker, () -> catalogs.require(Duration.ZERO));
        } catch (SqlFailure failure) {
            throw new BackupException("The primary cannot be queried: " + failure.getMessage());
        }
    }

    /// A recovery to a time ends only at a later commit. The last marker makes the time just before
    /// the shutdown a valid target.
    void prepareShutdown() throws BackupException, InterruptedException {
        try (SqlSession connection = localServer.connect(SQL_TIMEOUT)) {
            connection.execute("CHECKPOINT");
        } catch (SqlFailure failure) {
            throw new BackupException(
                    "The primary cannot write a checkpoint: " + failure.getMessage());
        }
        var _ = archiveUpToNow();
        var _ = mark();
    }

    private WalMarker mark() throws BackupException {
        try (SqlSession connection = localServer.connect(SQL_TIMEOUT)) {
            return WalMarkers.write(connection, MARKER);
        } catch (SqlFailure failure) {
            throw new BackupException("The primary cannot be queried: " + failure.getMessage());
        }
    }

    /// Returns null unless the primary has closed its last segment and was shut down cleanly.
    RestoreSite.@Nullable WalEnd end() throws IOException, InterruptedException {
        if (!(new ControlFile(localServer.settings()).read()
                        instanceof ControlFile.Parsed(ControlData control, _, String segment))
                || segment == null
                || control.state() != ControlState.SHUT_DOWN) {
            return null;
        }
        ByteBuffer start;
        try (InputStream in = Files.newInputStream(wal().resolve(segment))) {
            start =
                    ByteBuffer.wrap(in.readNBytes(PREVIOUS_RECORD_OFFSET + Long.BYTES))
                            .order(ByteOrder.nativeOrder());
        }
        return control.checkpoint().value() % start.getInt(SEGMENT_SIZE_OFFSET)
                        == SEGMENT_HEADER_BYTES
                ? new RestoreSite.WalEnd(
                        control.timeline().id(), new Lsn(start.getLong(PREVIOUS_RECORD_OFFSET)))
                : null;
    }

    /// Archives the last segments, which the shutdown may not have waited for.
    void archive(RestoreSite.WalEnd end) throws BackupException, InterruptedException {
        try {
            // Two processes must not write the same file of the repository.
            ArchiveQueue.stop(localServer.settings().stateDirectory());
        } catch (IOException failure) {
            throw new BackupException("The asynchronous archiving cannot be stopped: " + failure);
        }
        Catalog catalog = catalogs.require(Duration.ZERO);
        long size = catalog.segmentSize();
        long last = WalSegment.containing(end.timeline(), end.lastRecord(), size).number();
        for (long number = last; number >= 0; number--) {
            WalSegment segment = new WalSegment(end.timeline(), number, size);
            Path file = wal().resolve(segment.toString());
            if (!Files.exists(file) || reaches(catalog, end.timeline(), segment.start())) {
                break;
            }
            var _ =
                    localRepository
                            .pgBackRest()
                            .run(ARCHIVE_TIMEOUT, "archive-push", file.toString());
        }
        if (!isRestorable(end)) {
            throw new BackupException(
                    "The archive lacks some of the WAL before %s, so the present state could not be restored again."
                            .formatted(end.lastRecord()));
        }
    }

    boolean isRestorable(RestoreSite.WalEnd end) throws BackupException, InterruptedException {
        return reaches(catalogs.require(Duration.ZERO), end.timeline(), end.lastRecord());
    }

    private boolean reaches(Catalog catalog, int timeline, Lsn position) {
        return RestorePlanner.plan(
                        number,
                        catalog,
                        new RestoreTarget.AtLsn(position),
                        timeline,
                        timeline,
                        null)
                instanceof RestorePlanner.RestoreChoice.Reachable;
    }

    private Path wal() {
        return localServer.settings().dataDirectory().resolve("pg_wal");
    }
}
