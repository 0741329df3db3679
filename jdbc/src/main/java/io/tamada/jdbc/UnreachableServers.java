package io.tamada.jdbc;

import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the servers that have just failed to respond. The driver tries them again in each
/// search for the primary, and their full timeout would delay its discovery of the new one.
final class UnreachableServers {

    private static final Duration RETENTION = Duration.ofSeconds(30);

    /// An immediate failure would be worse, because a pool then backs off for up to five seconds.
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;

    private final Map<SocketAddress, Long> failedAt = new ConcurrentHashMap<>();

    void add(SocketAddress server) {
        failedAt.put(server, System.nanoTime());
    }

    void remove(SocketAddress server) {
        failedAt.remove(server);
    }

    /// @param requestedMillis zero for no limit.
    int connectTimeoutMillis(SocketAddress server, int requestedMillis) {
        failedAt.values().removeIf(time -> System.nanoTime() - time > RETENTION.toNanos());
        return failedAt.containsKey(server)
                ? Math.min(requestedMillis, CONNECT_TIMEOUT_MILLIS)
                : requestedMillis;
    }
}
