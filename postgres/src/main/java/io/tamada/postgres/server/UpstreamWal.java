package io.tamada.postgres.server;

import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.postgres.files.WalSegments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// The WAL of another server. All methods take a replication connection to it.
///
/// @param system its system identifier.
/// @param position the end of the WAL that it can send.
/// @param segmentSize in bytes.
public record UpstreamWal(
        String system, Timeline timeline, TimelineHistory history, Lsn position, long segmentSize) {

    public static UpstreamWal read(Connection replication) throws SQLException {
        try (Statement statement = replication.createStatement();
                ResultSet row = statement.executeQuery("IDENTIFY_SYSTEM")) {
            row.next();
            WalSegments segments = RemoteTimelineQuery.segments(replication);
            return new UpstreamWal(
                    row.getString("systemid"),
                    new Timeline(Integer.parseInt(row.getString("timeline"))),
                    segments.history(),
                    Lsn.parse(row.getString("xlogpos")),
                    segments.size());
        }
    }

    /// Whether the server can send its WAL from this position on. The connection is unusable
    /// afterward.
    public boolean hasWalFrom(Connection replication, Timeline onTimeline, Lsn start)
            throws SQLException {
        try {
            // The segment that is being written is never removed.
            if (start.value() / segmentSize < position.value() / segmentSize) {
                StreamProbe.request(replication, start, onTimeline);
            }
            return true;
        } catch (SQLException refused) {
            if (Sessions.state(refused).equals(StreamProbe.NO_SUCH_FILE)) {
                return false;
            }
            throw refused;
        }
    }

    /// Copies the server's timeline history files into a directory `pg_wal`, as pg_basebackup does.
    public void copyHistoryFiles(Connection replication, Path wal)
            throws SQLException, IOException {
        for (int id = Timeline.FIRST.id() + 1; id <= timeline.id(); id++) {
            String name = "%08X.history".formatted(id);
            try (Statement statement = replication.createStatement();
                    ResultSet row = statement.executeQuery("TIMELINE_HISTORY " + id)) {
                row.next();
                Files.write(wal.resolve(name), row.getBytes(2));
                Files.writeString(wal.resolve("archive_status").resolve(name + ".done"), "");
            } catch (SQLException refused) {
                // A cluster that began as a restored backup lacks the earlier files.
                if (!Sessions.state(refused).equals(StreamProbe.NO_SUCH_FILE)) {
                    throw refused;
                }
            }
        }
    }
}
