package io.tamada.demo;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/// A minimal client that inserts one row after another and reconnects after errors.
final class DemoWriter implements AutoCloseable {

    /// The pause is long enough to keep the load low and short enough to measure an interruption.
    private static final Duration PAUSE = Duration.ofMillis(10);

    private static final Duration RETRY = Duration.ofMillis(50);
    private static final Duration STOP = Duration.ofSeconds(10);
    private static final int TIMEOUT_SECONDS = 2;

    /// A pooler can hold a write during a failover without returning an error, so a wait of this
    /// length counts as an interruption. No takeover is shorter.
    private static final Duration HELD_BY_POOLER = Duration.ofMillis(300);

    /// @param perSecond the number of writes acknowledged in about the last second.
    /// @param lastInterruptionMillis the time between the acknowledged writes before and after the
    ///     last interruption; negative before the first interruption.
    /// @param interruptedForMillis the duration of the current interruption; negative if writes
    ///     succeed.
    /// @param problem the message of the last error.
    record WriterStatus(
            long acknowledged,
            long perSecond,
            long lastInterruptionMillis,
            long interruptedForMillis,
            String problem) {

        String describe() {
            String text = "  writer: %d writes/s".formatted(perSecond);
            if (interruptedForMillis >= 0) {
                return text
                        + ", INTERRUPTED for %d ms: %s".formatted(interruptedForMillis, problem);
            }
            return lastInterruptionMillis < 0
                    ? text + ", never interrupted"
                    : text + ", last interruption %d ms".formatted(lastInterruptionMillis);
        }
    }

    private final String url;
    private final boolean pooled;
    private final Properties login;
    private final DemoLedger ledger = new DemoLedger();
    private final Thread thread;
    private volatile boolean closed;

    private long number;
    private boolean failing;
    private String problem = "";
    private long lastAckNanos;
    private long lastInterruptionMillis = -1;
    private long windowStartNanos;
    private long windowWrites;
    private long perSecond;

    /// @param ports the port of a proxy, or those of all servers, among which the driver finds the
    ///     primary.
    DemoWriter(List<Integer> ports, DemoSecrets secrets, boolean pooled) {
        this.pooled = pooled;
        url =
                DemoDatabase.url(ports, DemoDatabase.APPLICATION)
                        + (ports.size() > 1 ? "&targetServerType=primary&hostRecheckSeconds=0" : "")
                        + "&prepareThreshold=0&socketTimeout="
                        + TIMEOUT_SECONDS;
        login = DemoDatabase.login(DemoDatabase.APPLICATION, secrets.application());
        thread = Thread.ofPlatform().name("writer").daemon(true).unstarted(this::run);
    }

    void start() {
        lastAckNanos = System.nanoTime();
        windowStartNanos = lastAckNanos;
        thread.start();
    }

    DemoLedger ledger() {
        return ledger;
    }

    synchronized WriterStatus status() {
        long now = System.nanoTime();
        if (failing) {
            roll(now);
        }
        return new WriterStatus(
                ledger.rows(),
                perSecond,
                lastInterruptionMillis,
                failing ? (now - lastAckNanos) / 1_000_000 : -1,
                problem);
    }

    private void run() {
        while (!closed) {
            try (Connection connection = DriverManager.getConnection(url, login);
                    PreparedStatement insert =
                            connection.prepareStatement("INSERT INTO writes (number) VALUES (?)")) {
                while (!closed) {
                    // A number is never reused, because a write that reported an error may still
                    // have been committed.
                    insert.setLong(1, ++number);
                    insert.executeUpdate();
                    acknowledged(number);
                    Thread.sleep(PAUSE);
                }
            } catch (SQLException failure) {
                failed(failure);
                try {
                    Thread.sleep(RETRY);
                } catch (InterruptedException _) {
                    return;
                }
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private synchronized void acknowledged(long row) {
        long now = System.nanoTime();
        boolean held =
                pooled && ledger.rows() > 0 && now - lastAckNanos >= HELD_BY_POOLER.toNanos();
        ledger.acknowledged(row);
        if (failing || held) {
            failing = false;
            lastInterruptionMillis = (now - lastAckNanos) / 1_000_000;
        }
        lastAckNanos = now;
        windowWrites++;
        roll(now);
    }

    private synchronized void failed(SQLException failure) {
        failing = !closed;
        String message = failure.getMessage();
        problem = message == null ? failure.toString() : message.lines().findFirst().orElse("");
    }

    private void roll(long now) {
        long spent = now - windowStartNanos;
        if (spent >= 1_000_000_000L) {
            perSecond = Math.round(windowWrites * 1e9 / spent);
            windowStartNanos = now;
            windowWrites = 0;
        }
    }

    /// Stops the writer after the current write, so that the result of that write is known.
    @Override
    public void close() {
        closed = true;
        if (thread.getState() == Thread.State.NEW) {
            return;
        }
        try {
            thread.join(STOP);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
