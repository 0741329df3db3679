package io.tamada.jdbc;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Finds out whether a machine responds, by connecting to the server's port. It never blocks.
///
/// The probe sends no data and closes its connection normally. PostgreSQL and PgBouncer then log
/// nothing unless they log all connections.
final class ConnectProbe {

    /// The kernel would repeat its request at ever longer intervals.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    private final InetSocketAddress server;
    private final long startedAt = System.nanoTime();
    private long attemptedAt;
    private @Nullable SocketChannel attempt;
    private boolean isAnswered;

    ConnectProbe(InetSocketAddress server) {
        this.server = server;
    }

    long startedAt() {
        return startedAt;
    }

    /// Continues the probe, and returns false while there is no sign that the machine is alive.
    boolean isAnswered() {
        try {
            isAnswered = isAnswered || connects();
        } catch (NoRouteToHostException unreachable) {
            close();
        } catch (ConnectException refused) {
            // A server that is shutting down refuses connections, and lets its sessions continue.
            isAnswered = true;
        } catch (IOException localFailure) {
            // A lack of descriptors or ports in this process is no reason to end a query.
            isAnswered = true;
        }
        return isAnswered;
    }

    private boolean connects() throws IOException {
        if (attempt != null) {
            boolean isConnected = attempt.finishConnect();
            if (isConnected || System.nanoTime() - attemptedAt < ATTEMPT_TIMEOUT.toNanos()) {
                return isConnected;
            }
            close();
        }
        attempt = SocketChannel.open();
        attemptedAt = System.nanoTime();
        attempt.configureBlocking(false);
        return attempt.connect(server);
    }

    void close() {
        try {
            if (attempt != null) {
                attempt.close();
            }
        } catch (IOException failure) {
            // The descriptor is released in any case.
        }
        attempt = null;
    }
}
