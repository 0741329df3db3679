package io.tamada.platform.http;

import io.tamada.core.net.HostPort;
import io.tamada.platform.runtime.Deadline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Keeps connections open between requests that are repeated every few seconds, because a TLS
/// handshake costs both sides far more than such a request. It has no thread: an expired connection
/// is closed when the next one is taken or kept.
final class IdleConnections {

    /// An agent closes a connection that has been idle for a minute.
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(50);

    /// After this time, the server's certificate is verified again.
    private static final Duration LIFETIME = Duration.ofMinutes(10);

    /// @param plain closing this socket never blocks, unlike closing the one with TLS on top of it.
    /// @param tls the context with which the connection was made.
    record OpenConnection(Socket plain, Socket secured, @Nullable SSLContext tls, Deadline end) {

        OpenConnection(Socket plain, Socket secured, @Nullable SSLContext tls) {
            this(plain, secured, tls, Deadline.after(LIFETIME));
        }

        void close() {
            try {
                plain.close();
            } catch (IOException _) {
                // The connection is abandoned in any case.
            }
        }
    }

    private record IdleConnection(OpenConnection connection, Deadline expiry) {}

    private final Map<HostPort, IdleConnection> connections = new HashMap<>();

    /// Returns null unless there is a connection that a new one would equal: it was made with this
    /// context, and to the address that the server's name has now.
    @Nullable OpenConnection take(HostPort server, @Nullable SSLContext tls) {
        OpenConnection connection = remove(server);
        if (connection == null
                || (Objects.equals(connection.tls(), tls)
                        && new InetSocketAddress(server.host(), server.port())
                                .equals(connection.plain().getRemoteSocketAddress()))) {
            return connection;
        }
        connection.close();
        return null;
    }

    private synchronized @Nullable OpenConnection remove(HostPort server) {
        closeExpired();
        IdleConnection idle = connections.remove(server);
        return idle == null ? null : idle.connection();
    }

    synchronized void keep(HostPort server, OpenConnection connection) {
        IdleConnection replaced =
                connections.put(
                        server, new IdleConnection(connection, Deadline.after(IDLE_TIMEOUT)));
        if (replaced != null) {
            replaced.connection().close();
        }
        closeExpired();
    }

    private void closeExpired() {
        for (var all = connections.values().iterator(); all.hasNext(); ) {
            IdleConnection idle = all.next();
            if (idle.expiry().hasPassed() || idle.connection().end().hasPassed()) {
                idle.connection().close();
                all.remove();
            }
        }
    }
}
