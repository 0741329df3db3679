package io.tamada.haproxy;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The settings of a configuration, apart from the members.
///
/// @param slots the number of servers in each backend. Later members fill the free slots through
///     the runtime socket, without a reload
/// @param runtimeSocket path of the Unix socket for changes at run time
/// @param oldWorkerTimeout how long an old worker may keep running after a reload. It runs no
///     health checks, so a session to a primary that freezes hangs until the worker is stopped
/// @param maxConnections the maximum number of concurrent clients on both ports together
/// @param lookedUp host names that are resolved periodically, with the name servers in
///     `/etc/resolv.conf`. All others are resolved once, when HAProxy starts
/// @param pooledPort routes to the read-write poolers, and the next port to the read-only ones;
///     zero for none
/// @param site the site whose standbys get the readers while it has any; null for none
@RecordBuilder
public record ProxySettings(
        ProxyListen listen,
        RestCheck check,
        CheckTiming timing,
        ReadBalance reads,
        int slots,
        Path runtimeSocket,
        Duration oldWorkerTimeout,
        int maxConnections,
        Set<String> lookedUp,
        int pooledPort,
        @Nullable String site)
        implements ProxySettingsBuilder.With {

    /// The longest path that the kernel takes for a Unix socket (`sun_path`, less its final
    /// zero).
    private static final int MAX_SOCKET_PATH_LENGTH = 107;

    /// HAProxy first binds a temporary name next to the socket, and then renames it.
    private static final int TEMPORARY_SUFFIX = 10;

    private static final int MAX_SLOTS = 1_000;

    public ProxySettings {
        lookedUp = Set.copyOf(lookedUp);
        String socket = runtimeSocket.toString();
        if (socket.length() > MAX_SOCKET_PATH_LENGTH - TEMPORARY_SUFFIX) {
            throw new IllegalArgumentException(
                    "runtime socket path has %d characters, but the limit is %d: %s"
                            .formatted(
                                    socket.length(),
                                    MAX_SOCKET_PATH_LENGTH - TEMPORARY_SUFFIX,
                                    socket));
        }
        if (socket.chars().anyMatch(c -> Character.isWhitespace(c) || c == '"' || c == '\'')) {
            throw new IllegalArgumentException(
                    "runtime socket path must not contain white space or quotes: " + socket);
        }
        if (slots < 1 || slots > MAX_SLOTS) {
            throw new IllegalArgumentException(
                    "slots: %d is not between 1 and %d".formatted(slots, MAX_SLOTS));
        }
        if (oldWorkerTimeout.toSeconds() < 1) {
            throw new IllegalArgumentException(
                    "the timeout for an old worker must be at least one second");
        }
        if (pooledPort < 0
                || pooledPort > 65_534
                || (pooledPort > 0
                        && IntStream.of(
                                        listen.writePort(),
                                        listen.readPort(),
                                        listen.statisticsPort())
                                .anyMatch(port -> port == pooledPort || port == pooledPort + 1))) {
            throw new IllegalArgumentException(
                    ("pooled port: found %d, expected a valid port such that neither it nor"
                                    + " the next port is the write, read or statistics port")
                            .formatted(pooledPort));
        }
        if (maxConnections < 1) {
            throw new IllegalArgumentException("max connections: expected at least 1");
        }
    }

    /// Where the proxy listens: `*` for every address.
    public record ProxyListen(String address, int writePort, int readPort, int statisticsPort) {

        public ProxyListen {
            if (address.isEmpty() || address.chars().anyMatch(Character::isWhitespace)) {
                throw new IllegalArgumentException(
                        "listen address '" + address + "' is not a valid address");
            }
            if (writePort == readPort
                    || writePort == statisticsPort
                    || readPort == statisticsPort) {
                throw new IllegalArgumentException(
                        "the ports for writing (%d), reading (%d) and statistics (%d) must differ"
                                .formatted(writePort, readPort, statisticsPort));
            }
        }

        public static ProxyListen everywhere() {
            return new ProxyListen("*", 5432, 5433, 8404);
        }
    }

    public static ProxySettings defaults() {
        return new ProxySettings(
                ProxyListen.everywhere(),
                RestCheck.plain(),
                CheckTiming.forFailoverInASecond(),
                ReadBalance.SOURCE,
                8,
                Path.of("/run/haproxy/admin.sock"),
                Duration.ofSeconds(10),
                1_000,
                Set.of(),
                0,
                null);
    }
}
