package io.tamada.chaos.faults;

import io.tamada.chaos.cluster.Sql;
import io.tamada.chaos.cluster.TestCluster;
import io.tamada.chaos.cluster.TestNode;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// Clients that connect anew for each write, through HAProxy and without a timeout of their own, as
/// an application without a pool does.
final class NewClients implements AutoCloseable {

    private static final long INTERVAL_MILLIS = 250;

    /// What the clients saw.
    ///
    /// @param longestWait for a session or an error, whichever came; also of those that still wait.
    /// @param longestShutOut the longest time in which none of them could write.
    record Seen(Duration longestWait, Duration longestShutOut) {}

    private final int port;
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<Object, Long> waiting = new ConcurrentHashMap<>();
    private final Thread opener = Thread.ofVirtual().unstarted(this::open);
    private long longestWaitNanos;
    private long longestShutOutNanos;
    private long lastWriteNanos = System.nanoTime();

    private NewClients(int port) {
        this.port = port;
    }

    static NewClients begin(TestCluster cluster, TestNode primary) throws SQLException {
        Sql.execute(primary.postgresPort(), "CREATE TABLE IF NOT EXISTS anew (a integer)");
        NewClients clients = new NewClients(cluster.proxy().writePort());
        clients.opener.start();
        return clients;
    }

    private void open() {
        try {
            while (true) {
                clients.execute(this::write);
                Thread.sleep(INTERVAL_MILLIS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        Object self = new Object();
        waiting.put(self, System.nanoTime());
        try (Connection session = Sql.connectWithoutTimeout(port);
                Statement statement = session.createStatement()) {
            answered(self);
            statement.execute("INSERT INTO anew VALUES (1)");
            written();
        } catch (SQLException _) {
            // An error is an answer.
            answered(self);
        }
    }

    private synchronized void answered(Object client) {
        Long since = waiting.remove(client);
        if (since != null) {
            longestWaitNanos = Math.max(longestWaitNanos, System.nanoTime() - since);
        }
    }

    private synchronized void written() {
        long now = System.nanoTime();
        longestShutOutNanos = Math.max(longestShutOutNanos, now - lastWriteNanos);
        lastWriteNanos = now;
    }

    /// Ends them. Whoever waits gets the time that everybody has.
    Seen end() throws InterruptedException {
        opener.interrupt();
        opener.join();
        long last = System.nanoTime();
        clients.shutdown();
        boolean _ =
                clients.awaitTermination(
                        Expectation.MAX_WAIT.toMillis() + 1, TimeUnit.MILLISECONDS);
        synchronized (this) {
            long now = System.nanoTime();
            waiting.values()
                    .forEach(since -> longestWaitNanos = Math.max(longestWaitNanos, now - since));
            longestShutOutNanos = Math.max(longestShutOutNanos, last - lastWriteNanos);
            return new Seen(
                    Duration.ofNanos(longestWaitNanos), Duration.ofNanos(longestShutOutNanos));
        }
    }

    @Override
    public void close() {
        opener.interrupt();
        clients.shutdownNow();
    }
}
