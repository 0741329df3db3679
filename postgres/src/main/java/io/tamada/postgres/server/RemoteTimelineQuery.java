package io.tamada.postgres.server;

import io.tamada.core.postgres.RecoveryProgress.RemotePrimary;
import io.tamada.core.postgres.Upstream;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import io.tamada.postgres.files.TimelineFiles;
import io.tamada.postgres.files.WalSegments;
import io.tamada.postgres.server.Sessions.SessionKind;
import io.tamada.postgres.settings.InstanceSettings.DatabaseRole;
import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Queries the timeline and the timeline history of a remote primary. It uses the replication
/// protocol, because that is what the remote `pg_hba.conf` allows.
public final class RemoteTimelineQuery {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteTimelineQuery.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /// The server is not listening, is starting, or has no free WAL sender.
    private static final Set<String> UNREACHABLE_STATES = Set.of("08001", "57P03", "53300");

    private final InstanceParts instance;

    public RemoteTimelineQuery(InstanceParts instance) {
        this.instance = instance;
    }

    public RemotePrimary at(Upstream server) {
        DatabaseRole role = instance.settings().roles().replication();
        try (Connection connection =
                        instance.sessions()
                                .remote(server, role, SessionKind.REPLICATION, RESPONSE_TIMEOUT);
                Statement statement = connection.createStatement()) {
            // in_hot_standby exists since PostgreSQL 14; libpq checks in the same way.
            String inRecovery =
                    connection.getMetaData().getDatabaseMajorVersion() < 14
                            ? "SHOW transaction_read_only"
                            : "SHOW in_hot_standby";
            if (answer(statement, inRecovery, 1).equals("on")) {
                return RemotePrimary.UNKNOWN_TIMELINE;
            }
            Timeline timeline = timeline(statement);
            return new RemotePrimary(timeline, history(statement, timeline));
        } catch (SQLException failure) {
            LOG.debug("Cannot read the timeline of {}: {}", server, failure.getMessage());
            return isUnreachable(failure)
                    ? RemotePrimary.UNREACHABLE
                    : RemotePrimary.UNKNOWN_TIMELINE;
        } catch (IllegalArgumentException unreadable) {
            LOG.debug(
                    "{} reported a timeline that cannot be parsed: {}",
                    server,
                    unreadable.getMessage());
            return RemotePrimary.UNKNOWN_TIMELINE;
        }
    }

    /// Returns the segments in the timeline history of a primary or a standby.
    static WalSegments segments(Connection replication) throws SQLException {
        try (Statement statement = replication.createStatement()) {
            String size = answer(statement, "SHOW wal_segment_size", 1);
            long number = Long.parseLong(size, 0, size.length() - "MB".length(), 10);
            Timeline timeline = timeline(statement);
            return new WalSegments(
                    timeline,
                    history(statement, timeline),
                    number << (size.endsWith("GB") ? 30 : 20));
        }
    }

    private static Timeline timeline(Statement statement) throws SQLException {
        return new Timeline(Integer.parseInt(answer(statement, "IDENTIFY_SYSTEM", 2)));
    }

    private static TimelineHistory history(Statement statement, Timeline timeline)
            throws SQLException {
        return timeline.equals(Timeline.FIRST)
                ? TimelineHistory.EMPTY
                : TimelineFiles.parse(answer(statement, "TIMELINE_HISTORY " + timeline.id(), 2));
    }

    /// Whether streaming from the server would fail too. libpq may support an authentication method
    /// that the driver does not, and then the server can still be followed.
    private static boolean isUnreachable(SQLException failure) {
        return UNREACHABLE_STATES.contains(Sessions.state(failure))
                || Sessions.isCausedBy(
                        failure,
                        List.of(
                                SocketException.class,
                                SocketTimeoutException.class,
                                EOFException.class));
    }

    private static String answer(Statement statement, String question, int column)
            throws SQLException {
        try (ResultSet row = statement.executeQuery(question)) {
            row.next();
            byte[] value = row.getBytes(column);
            return value == null ? "" : new String(value, StandardCharsets.UTF_8);
        }
    }
}
