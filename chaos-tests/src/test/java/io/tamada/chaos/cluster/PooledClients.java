package io.tamada.chaos.cluster;

import io.tamada.postgres.pooler.PgBouncerRelease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/// An application: JDBC clients without a timeout, each transaction of two statements.
public final class PooledClients implements AutoCloseable {

    /// The variable `PGBOUNCER` names another release.
    public static final String PGBOUNCER =
            System.getenv().getOrDefault("PGBOUNCER", "/usr/sbin/pgbouncer");

    public static final boolean PREPARES = prepares();
    public static final String PASSWORD = "app-secret";

    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Queue<Long> failedTransactions = new ConcurrentLinkedQueue<>();
    private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
    private final Map<Thread, Long> lastSent = new ConcurrentHashMap<>();
    private volatile boolean ended;

    public record Commit(long sentNanos, long doneNanos) {}

    private static boolean prepares() {
        try {
            return PgBouncerRelease.find(PGBOUNCER).preparesStatements();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    public static void createApplication(TestNode primary) throws SQLException {
        Sql.execute(primary.postgresPort(), "CREATE ROLE app LOGIN PASSWORD '" + PASSWORD + "'");
        Sql.execute(primary.postgresPort(), "CREATE DATABASE app OWNER app");
        try (Connection session = connect(primary.postgresPort());
                Statement statement = session.createStatement()) {
            statement.execute("CREATE TABLE orders (n bigint)");
        }
    }

    /// With the driver's defaults, where PgBouncer can serve them.
    public static Connection connect(int port) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:"
                        + port
                        + "/app"
                        + (PREPARES ? "" : "?prepareThreshold=0"),
                "app",
                PASSWORD);
    }

    public PooledClients writing(int port, int clients, Duration between) {
        return with(port, clients, between, "INSERT INTO orders VALUES (?)");
    }

    PooledClients reading(int port, Duration between) {
        return with(port, 1, between, "SELECT ?");
    }

    private PooledClients with(int port, int clients, Duration between, String sql) {
        for (int client = 0; client < clients; client++) {
            threads.add(Thread.ofPlatform().daemon().start(() -> work(port, between, sql)));
        }
        return this;
    }

    private void work(int port, Duration between, String sql) {
        while (!ended) {
            Long sent = null;
            try (Connection session = connect(port);
                    PreparedStatement statement = session.prepareStatement(sql)) {
                session.setAutoCommit(false);
                while (!ended) {
                    sent = System.nanoTime();
                    statement.setLong(1, sent);
                    statement.execute();
                    session.commit();
                    commits.add(new Commit(sent, System.nanoTime()));
                    lastSent.put(Thread.currentThread(), sent);
                    // Clients that a pause has let go together must not stay in step.
                    Await.pause(
                            between.multipliedBy(ThreadLocalRandom.current().nextLong(200))
                                    .dividedBy(100));
                }
            } catch (SQLException failure) {
                if (sent != null) {
                    failedTransactions.add(sent);
                }
                failures.add(Instant.now() + " at " + port + ": " + failure.getMessage());
                Await.pause(between);
            }
        }
    }

    /// Waits until every client has committed once more: none hangs.
    public void awaitAll(Duration timeout) {
        long now = System.nanoTime();
        Await.until(
                "a commit of every client",
                timeout,
                () ->
                        lastSent.values().stream().filter(sent -> sent > now).count()
                                == threads.size(),
                () -> failures.stream().limit(10).toList().toString());
    }

    /// Those since the last call; a login that fails counts, too.
    public List<String> takeFailures() {
        return Stream.generate(failures::poll).takeWhile(Objects::nonNull).toList();
    }

    /// The start times of the transactions that have failed since the last call; logins do not
    /// count.
    public List<Long> takeFailedTransactions() {
        return Stream.generate(failedTransactions::poll).takeWhile(Objects::nonNull).toList();
    }

    public List<Commit> commits() {
        return List.copyOf(commits);
    }

    @Override
    public void close() {
        ended = true;
    }
}
