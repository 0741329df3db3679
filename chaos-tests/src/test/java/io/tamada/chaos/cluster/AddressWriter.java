package io.tamada.chaos.cluster;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Inserts rows over one connection. It neither reconnects nor retries, so it notices every
/// failure.
public final class AddressWriter {

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final String name;
    private final CompletableFuture<Long> acknowledged = new CompletableFuture<>();
    private volatile boolean stops;
    private volatile long longestWaitNanos;

    AddressWriter(String name, String url) {
        this.name = name;
        Thread.ofPlatform().daemon().start(() -> write(url));
    }

    private void write(String url) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            long count = 0;
            long longest = 0;
            do {
                long sentNanos = System.nanoTime();
                statement.execute("INSERT INTO writes VALUES ('%s', %d)".formatted(name, ++count));
                longest = Math.max(longest, System.nanoTime() - sentNanos);
                longestWaitNanos = longest;
                Await.pause(INTERVAL);
            } while (!stops);
            acknowledged.complete(count);
        } catch (SQLException failure) {
            acknowledged.completeExceptionally(
                    new AssertionError("the writer " + name + " has failed", failure));
        }
    }

    String name() {
        return name;
    }

    public Duration longestWait() {
        return Duration.ofNanos(longestWaitNanos);
    }

    /// Returns the number of rows, or throws the writer's failure.
    long stop() {
        stops = true;
        return acknowledged.orTimeout(1, TimeUnit.MINUTES).join();
    }
}
