package io.tamada.chaos.stress;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.stress.CommitLog.Outages;
import io.tamada.chaos.stress.CommitLog.Server;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Commits a row ten times per second on whichever server is the primary. Each server has its own
/// session, so the result does not depend on how soon a client gives up on a silent server.
final class CommitProbe implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final String STARTED =
            "SELECT max(backend_start) FROM pg_stat_activity WHERE backend_type = 'checkpointer'";

    private volatile boolean isClosed;
    private volatile long commits;
    private volatile String lastError = "none";
    private @Nullable CommitLog log;

    /// Returns after the first commit. The table `probe` must exist.
    CommitProbe(List<String> hosts) {
        hosts.forEach(host -> Thread.ofPlatform().daemon().start(() -> keepWriting(host)));
        awaitCommit();
    }

    /// Waits for another commit, so that an outage that is in progress is counted in full.
    Outages outages() {
        awaitCommit();
        synchronized (this) {
            return Objects.requireNonNull(log).outages();
        }
    }

    private void awaitCommit() {
        long before = commits;
        Duration _ = Await.until("a commit", TIMEOUT, () -> commits > before, () -> lastError);
    }

    private void keepWriting(String host) {
        Properties options = new Properties();
        options.setProperty("user", "postgres");
        options.setProperty("password", Sql.PASSWORD);
        options.setProperty("connectTimeout", "5");
        options.setProperty("socketTimeout", "60");
        options.setProperty("gssEncMode", "disable");
        while (!isClosed) {
            try (Connection session =
                            DriverManager.getConnection(
                                    "jdbc:postgresql://" + host + "/postgres", options);
                    Statement statement = session.createStatement()) {
                Server server = new Server(host, value(statement, STARTED));
                while (!isClosed && value(statement, "SELECT pg_is_in_recovery()").equals("t")) {
                    Await.pause(PAUSE);
                }
                while (!isClosed) {
                    statement.executeUpdate("INSERT INTO probe DEFAULT VALUES");
                    record(server);
                    Await.pause(PAUSE);
                }
            } catch (SQLException failure) {
                lastError = host + ": " + failure.getMessage();
                Await.pause(PAUSE);
            }
        }
    }

    private static String value(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            return rows.next() ? String.valueOf(rows.getString(1)) : "";
        }
    }

    private synchronized void record(Server server) {
        if (log == null) {
            log = new CommitLog(server, System.nanoTime());
        } else {
            log.add(server, System.nanoTime());
        }
        commits++;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
