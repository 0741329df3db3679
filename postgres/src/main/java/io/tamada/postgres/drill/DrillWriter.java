package io.tamada.postgres.drill;

import io.tamada.core.postgres.Upstream;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Inserts one row after another, and reconnects when necessary.
public final class DrillWriter {

    private static final Duration BETWEEN_WRITES = Duration.ofMillis(10);

    /// @param interruption the longest time between two acknowledged writes.
    /// @param lost rows that were acknowledged and are gone.
    public record DrillResult(Duration interruption, int acknowledged, int failed, int lost) {}

    private final DrillTable table;
    private final List<Upstream> places;
    private final List<String> acknowledged = new ArrayList<>();
    private volatile boolean ended;
    private volatile String problem = "no response";
    private long lastNanos;
    private long longestNanos;
    private int failed;

    /// @param places servers or poolers; the writer uses the first one that routes to a primary.
    public DrillWriter(DrillTable table, List<Upstream> places) {
        this.table = table;
        this.places = places;
    }

    public DrillWriter start() {
        Thread.ofPlatform().name("drill").daemon().start(this::write);
        return this;
    }

    private void write() {
        while (!ended) {
            try (Connection session = table.connect(places);
                    Statement statement = session.createStatement()) {
                session.setNetworkTimeout(Runnable::run, 0);
                while (!ended) {
                    insert(statement);
                    LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
                }
            } catch (SQLException failure) {
                problem = String.valueOf(failure.getMessage());
                LockSupport.parkNanos(BETWEEN_WRITES.toNanos());
            }
        }
    }

    private void insert(Statement statement) throws SQLException {
        String id = UUID.randomUUID().toString();
        try {
            statement.execute("INSERT INTO tamada_drill.writes VALUES ('" + id + "')");
        } catch (SQLException failure) {
            synchronized (this) {
                failed++;
            }
            throw failure;
        }
        synchronized (this) {
            long now = System.nanoTime();
            longestNanos = acknowledged.isEmpty() ? 0 : Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
            acknowledged.add(id);
            notifyAll();
        }
    }

    /// Waits for this many more acknowledged writes.
    public synchronized void awaitWrites(int more, Duration timeout)
            throws IOException, InterruptedException {
        int wanted = acknowledged.size() + more;
        Deadline deadline = Deadline.after(timeout);
        while (acknowledged.size() < wanted) {
            if (deadline.hasPassed()) {
                throw new IOException(
                        "the drill cannot write to %s: %s".formatted(places, problem));
            }
            TimeUnit.NANOSECONDS.timedWait(this, deadline.remaining().toNanos());
        }
    }

    public synchronized DrillResult end() throws IOException {
        ended = true;
        return new DrillResult(
                Duration.ofNanos(longestNanos),
                acknowledged.size(),
                failed,
                table.missing(acknowledged));
    }
}
