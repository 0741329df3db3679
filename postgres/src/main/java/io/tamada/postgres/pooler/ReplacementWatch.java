package io.tamada.postgres.pooler;

import io.tamada.core.postgres.Upstream;
import io.tamada.postgres.server.Sessions;
import io.tamada.postgres.settings.InstanceSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Finds the primary and the standbys among the servers that have replaced this cluster in a
/// changeover. They have their own etcd, so each server is asked for its role.
public final class ReplacementWatch implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private static final String ROLE =
            "SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'primary' WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) THEN 'standby' END";

    /// @param primary the server that was last seen as the primary; it may be down.
    /// @param standbys the servers that respond and receive WAL.
    public record ReplacementRoles(Upstream primary, List<Upstream> standbys) {}

    private final Sessions sessions;
    private final List<Upstream> servers;
    private final Supplier<InstanceSettings.DatabaseRole> login;
    private final Runnable wake;
    private final Map<Upstream, String> seen = new HashMap<>();
    private volatile ReplacementRoles roles;
    private volatile boolean closed;

    /// @param servers not empty. The first is taken for the primary until another one says so.
    /// @param wake called after every change.
    public ReplacementWatch(
            Sessions sessions,
            List<Upstream> servers,
            Supplier<InstanceSettings.DatabaseRole> login,
            Runnable wake) {
        this.sessions = sessions;
        this.servers = servers;
        this.login = login;
        this.wake = wake;
        this.roles = new ReplacementRoles(servers.getFirst(), List.of());
    }

    /// @param delay how long the first server is taken for the primary without asking.
    public ReplacementWatch start(Duration delay) {
        servers.forEach(server ->
                Thread.ofPlatform()
                        .name("pooler-replacement")
                        .daemon()
                        .start(() -> watch(server, delay)));
        return this;
    }

    public List<Upstream> servers() {
        return servers;
    }

    public ReplacementRoles roles() {
        return roles;
    }

    private void watch(Upstream server, Duration delay) {
        LockSupport.parkNanos(delay.toNanos());
        while (!closed) {
            try (Connection session =
                    sessions.remote(
                            server,
                            login.get(),
                            Sessions.SessionKind.ORDINARY,
                            PooledServer.TIMEOUT)) {
                while (!closed) {
                    report(server, Objects.requireNonNullElse(Sessions.one(session, ROLE), ""));
                    LockSupport.parkNanos(INTERVAL.toNanos());
                }
            } catch (SQLException _) {
                report(server, "");
                LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
            }
        }
    }

    private synchronized void report(Upstream server, String role) {
        if (!role.equals(seen.put(server, role))) {
            // A server that has just been promoted takes precedence over one that has not failed
            // yet.
            roles =
                    new ReplacementRoles(
                            role.equals("primary") ? server : roles.primary(),
                            servers.stream().filter(it -> "standby".equals(seen.get(it))).toList());
            wake.run();
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
