package io.tamada.chaos.containers;

import io.tamada.chaos.cluster.Await;
import io.tamada.chaos.cluster.Sql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client that knows all nodes and writes to whichever is the primary, all the time.
final class SteadyWriter implements AutoCloseable {

    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final int TIMEOUT_SECONDS = 5;

    private final Supplier<List<String>> hosts;
    private final String role;
    private final Thread thread;
    private final Set<Long> acknowledged = new ConcurrentSkipListSet<>();
    private final Set<String> systems = new ConcurrentSkipListSet<>();
    private volatile boolean ended;
    private volatile long lastNanos = System.nanoTime();
    private volatile long longestGapNanos;

    private SteadyWriter(String role, Supplier<List<String>> hosts) {
        this.role = role;
        this.hosts = hosts;
        this.thread = Thread.ofPlatform().daemon().name("steady-writer").unstarted(this::run);
    }

    /// @param hosts asked before each connection.
    static SteadyWriter begin(Supplier<List<String>> hosts, Duration timeout) {
        return beginAs("postgres", hosts, timeout);
    }

    /// @param role also the name of the database.
    static SteadyWriter beginAs(String role, Supplier<List<String>> hosts, Duration timeout) {
        SteadyWriter writer = new SteadyWriter(role, hosts);
        Await.until(
                "the writer's table",
                timeout,
                () -> writer.execute("CREATE TABLE IF NOT EXISTS steady (n bigint)") == null,
                () -> String.valueOf(writer.execute("SELECT 1")));
        writer.lastNanos = System.nanoTime();
        writer.thread.start();
        return writer;
    }

    private Connection connect() throws SQLException {
        Properties how = new Properties();
        how.setProperty("user", role);
        how.setProperty("password", Sql.PASSWORD);
        how.setProperty("targetServerType", "primary");
        how.setProperty("hostRecheckSeconds", "0");
        how.setProperty("connectTimeout", "1");
        how.setProperty("loginTimeout", Integer.toString(TIMEOUT_SECONDS));
        how.setProperty("socketTimeout", Integer.toString(TIMEOUT_SECONDS));
        how.setProperty("sslmode", "prefer");
        how.setProperty("gssEncMode", "disable");
        String all = String.join(",", hosts.get());
        if (all.isEmpty()) {
            throw new SQLException("no node runs");
        }
        return DriverManager.getConnection("jdbc:postgresql://" + all + "/" + role, how);
    }

    /// @return what went wrong, or null.
    private @Nullable String execute(String command) {
        try (Connection session = connect();
                Statement statement = session.createStatement()) {
            statement.execute(command);
            return null;
        } catch (SQLException refused) {
            return refused.getMessage();
        }
    }

    private void run() {
        long next = 0;
        while (!ended) {
            try (Connection session = connect();
                    Statement statement = session.createStatement()) {
                try (ResultSet rows =
                        statement.executeQuery(
                                "SELECT system_identifier FROM pg_control_system()")) {
                    rows.next();
                    systems.add(rows.getString(1));
                }
                while (!ended) {
                    next++;
                    statement.executeUpdate("INSERT INTO steady VALUES (" + next + ")");
                    acknowledged(next);
                    Await.pause(PAUSE);
                }
            } catch (SQLException refused) {
                // Whether it was written nobody knows; the number is not used again.
                Await.pause(PAUSE);
            }
        }
    }

    private void acknowledged(long number) {
        long now = System.nanoTime();
        longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
        lastNanos = now;
        acknowledged.add(number);
    }

    /// Waits for a write that was acknowledged after this call.
    ///
    /// @return how long that took.
    Duration awaitWrite(Duration timeout, Supplier<String> found) {
        long asked = System.nanoTime();
        return Await.until(
                "a write that is acknowledged",
                timeout,
                () -> lastNanos - asked > 0,
                () -> acknowledged.size() + " writes so far; " + found.get());
    }

    Duration longestGap() {
        return Duration.ofNanos(Math.max(longestGapNanos, System.nanoTime() - lastNanos));
    }

    /// From now on a gap counts anew.
    void forgetGaps() {
        longestGapNanos = 0;
    }

    /// The clusters that it has written to: more than one is one too many.
    Set<String> systems() {
        return systems;
    }

    int writes() {
        return acknowledged.size();
    }

    /// Ends the writing, and looks for every acknowledged row.
    ///
    /// @return those that are gone.
    List<Long> end() throws SQLException {
        close();
        Set<Long> present = new TreeSet<>();
        try (Connection session = connect();
                Statement statement = session.createStatement();
                ResultSet rows = statement.executeQuery("SELECT n FROM steady")) {
            while (rows.next()) {
                present.add(rows.getLong(1));
            }
        }
        List<Long> missing = new ArrayList<>(acknowledged);
        missing.removeAll(present);
        return missing;
    }

    @Override
    public void close() {
        ended = true;
        try {
            thread.join(Duration.ofSeconds(2 * TIMEOUT_SECONDS));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
