package io.tamada.postgres.pooler;

import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.PostgresSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/// One idle session with the server that a pooler points at. It comes in as the pooler does, so it
/// tells when clients can be sent there, and its end tells of the server's end in the same instant.
public final class ServerWatch implements AutoCloseable {

    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final String TOO_MANY_CONNECTIONS = "53300";

    private final Sessions sessions;
    private final Upstream server;
    private final Supplier<PostgresSettings.Role> role;
    private final boolean needsPrimary;
    private final Runnable wake;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile @Nullable String trouble = "it has not answered yet";
    private volatile @Nullable Connection session;
    private volatile boolean closed;
    private long sinceNanos = System.nanoTime();

    /// @param wake hears of every change.
    public ServerWatch(
            Sessions sessions,
            Upstream server,
            Supplier<PostgresSettings.Role> role,
            boolean needsPrimary,
            Runnable wake) {
        this.sessions = sessions;
        this.server = server;
        this.role = role;
        this.needsPrimary = needsPrimary;
        this.wake = wake;
    }

    public ServerWatch start() {
        Thread.ofPlatform().name("pooler-watch").daemon().start(this::watch);
        return this;
    }

    /// Why it takes no clients; null when it does.
    public @Nullable String trouble() {
        return trouble;
    }

    /// Whether a session has ended since this was asked last.
    public boolean hasEnded() {
        return ended.getAndSet(false);
    }

    private void watch() {
        while (!closed) {
            try (Connection open =
                    sessions.remote(
                            server, role.get(), Sessions.Kind.ORDINARY, PooledServer.PATIENCE)) {
                session = open;
                while (!closed
                        && needsPrimary
                        && "t".equals(Sessions.one(open, "SELECT pg_is_in_recovery()"))) {
                    tell("it is no primary yet");
                    pause(5);
                }
                tell(null);
                open.setNetworkTimeout(Runnable::run, 0);
                while (!closed) {
                    var _ = open.unwrap(PGConnection.class).getNotifications(0);
                }
            } catch (SQLException failure) {
                // A server that is full goes on serving the connections that the pooler has.
                tell(
                        TOO_MANY_CONNECTIONS.equals(failure.getSQLState())
                                ? null
                                : String.valueOf(failure.getMessage()));
                pause(40);
            } catch (RuntimeException ofDriver) {
                tell(ofDriver.toString());
                pause(40);
            }
        }
    }

    private void tell(@Nullable String now) {
        String before = trouble;
        trouble = now;
        if (before == null && now != null) {
            sinceNanos = System.nanoTime();
            ended.set(true);
        }
        if (!Objects.equals(before, now)) {
            wake.run();
        }
    }

    /// A thirtieth of the time that it has waited already.
    private void pause(long leastMillis) {
        LockSupport.parkNanos(
                Math.clamp(
                        (System.nanoTime() - sinceNanos) / 30,
                        leastMillis * 1_000_000,
                        LONGEST_PAUSE.toNanos()));
    }

    @Override
    public void close() {
        closed = true;
        Connection open = session;
        try {
            if (open != null) {
                // Closing a TLS socket may wait for the thread that reads it.
                open.abort(end -> Thread.ofPlatform().daemon().start(end));
            }
        } catch (SQLException alreadyBroken) {
            // Nothing is left to close.
        }
    }
}
