package io.tamada.postgres.pooler;

import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds one session with the server that a pooler routes to. It logs in as the pooler does, so it
/// shows when clients can be sent there, and it ends at the moment the server stops.
public final class ServerWatch implements TargetWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ServerWatch.class);
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(1);
    private static final String TOO_MANY_CONNECTIONS = "53300";

    /// The login function is missing after a major upgrade, until the leader has created it again.
    private static String obstacleQuery(boolean needsPrimary) {
        return """
        SELECT CASE WHEN to_regrole('%s') IS NOT NULL THEN 'a changeover has closed the server'
                    WHEN NOT %s THEN NULL
                    WHEN pg_is_in_recovery() THEN 'the server is not a primary yet'
            WHEN to_regproc('pg_catalog.tamada_pooler_login') IS NULL THEN 'the server is not set up for the poolers yet' END
        """
                .formatted(PoolerRole.LOCK, needsPrimary);
    }

    private final Sessions sessions;
    private final Upstream server;
    private final Supplier<InstanceSettings.DatabaseRole> role;
    private final boolean needsPrimary;
    private final Inspector inspector;
    private final Runnable wake;
    private final HbaReader hba = new HbaReader();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final CompletableFuture<Boolean> activated = new CompletableFuture<>();
    private volatile @Nullable String problem = "the server has not responded yet";
    private volatile @Nullable Connection session;
    private volatile boolean closed;
    private volatile int major;
    private volatile long sinceNanos = System.nanoTime();
    private volatile @Nullable Long askedNanos;

    /// @param wake called after every change.
    public ServerWatch(
            Sessions sessions,
            Upstream server,
            Supplier<InstanceSettings.DatabaseRole> role,
            boolean needsPrimary,
            Inspector inspector,
            Runnable wake) {
        this.sessions = sessions;
        this.server = server;
        this.role = role;
        this.needsPrimary = needsPrimary;
        this.inspector = inspector;
        this.wake = wake;
    }

    public ServerWatch start() {
        Thread.ofPlatform().name("pooler-watch").daemon().start(this::watch);
        return this;
    }

    @Override
    public void activate() {
        sinceNanos = System.nanoTime();
        activated.complete(true);
    }

    /// Returns false if the watch was closed instead.
    private boolean awaitActivation() {
        return activated.join();
    }

    @Override
    public @Nullable String problem() {
        return problem;
    }

    @Override
    public int major() {
        return major;
    }

    @Override
    public boolean hasEnded() {
        return ended.getAndSet(false);
    }

    @Override
    public Duration unansweredFor() {
        Long asked = askedNanos;
        return asked == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - asked);
    }

    private void watch() {
        while (!closed) {
            try (Connection open =
                    sessions.remote(
                            server,
                            role.get(),
                            Sessions.SessionKind.ORDINARY,
                            PooledServer.TIMEOUT)) {
                session = open;
                major = open.getMetaData().getDatabaseMajorVersion();
                if (!awaitActivation()) {
                    return;
                }
                ServerProbe probe = new SessionProbe(open, hba);
                boolean isByRole = inspector.hasRulesByRole();
                if (!isByRole) {
                    inspect(() -> inspector.connected(probe));
                }
                while (!closed) {
                    String obstacle = Sessions.one(open, obstacleQuery(needsPrimary));
                    if (obstacle == null && isByRole) {
                        inspect(() -> inspector.connected(probe));
                        obstacle = hba.isBlocked() ? "the server blocks clients" : null;
                    }
                    if (obstacle == null) {
                        break;
                    }
                    report(obstacle);
                    pause(5);
                }
                // This fails if the inspection has lost the session.
                open.setNetworkTimeout(Runnable::run, 0);
                report(null);
                while (!closed) {
                    var _ =
                            open.unwrap(PGConnection.class)
                                    .getNotifications((int) inspector.interval().toMillis());
                    inspect(() -> inspector.inspect(probe));
                }
            } catch (SQLException failure) {
                if (!awaitActivation()) {
                    return;
                }
                // A server without free connection slots still serves the pooler's connections.
                boolean full = TOO_MANY_CONNECTIONS.equals(failure.getSQLState());
                report(full ? null : String.valueOf(failure.getMessage()));
                if (full) {
                    inspect(inspector::serverIsFull);
                }
                pause(40);
            } catch (RuntimeException ofDriver) {
                report(ofDriver.toString());
                pause(40);
            }
        }
    }

    private interface InspectionStep {
        void run() throws ServerProbe.ProbeException;
    }

    /// A failed inspection is no outage. If the session has ended, its next use reports that.
    private void inspect(InspectionStep inspection) {
        askedNanos = System.nanoTime();
        try {
            inspection.run();
        } catch (ServerProbe.ProbeException failure) {
            LOG.debug("a query of the pooler to {} failed", server, failure);
        } catch (RuntimeException bug) {
            LOG.error("inspecting the pools failed, which is a bug; continuing", bug);
        } finally {
            askedNanos = null;
        }
    }

    private void report(@Nullable String now) {
        String before = problem;
        problem = now;
        if (before == null && now != null) {
            sinceNanos = System.nanoTime();
            ended.set(true);
        }
        if (!Objects.equals(before, now)) {
            wake.run();
        }
    }

    /// Sleeps for a thirtieth of the time that the server has been unavailable.
    private void pause(long leastMillis) {
        LockSupport.parkNanos(
                Math.clamp(
                        (System.nanoTime() - sinceNanos) / 30,
                        leastMillis * 1_000_000,
                        MAX_RETRY_DELAY.toNanos()));
    }

    @Override
    public void close() {
        closed = true;
        activated.complete(false);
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
