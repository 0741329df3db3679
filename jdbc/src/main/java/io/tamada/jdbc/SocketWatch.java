package io.tamada.jdbc;

import io.tamada.jdbc.TcpTable.TcpState;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Closes the sockets to a machine that has failed. One daemon thread runs while a socket is open.
///
/// The kernel sends keepalives only while all data has been acknowledged. For a socket that has
/// been waiting, the watch therefore asks the kernel whether that is so. If it is, a query may take
/// any time and causes no further work. Otherwise, retransmissions show that the machine has
/// failed. The watch probes the server only if the kernel cannot tell.
final class SocketWatch {

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

    /// A server that does not read is known to have been busy, so its listen queue may be full too.
    private static final Duration BUSY_SERVER_TIMEOUT = Duration.ofSeconds(10);

    private final Path tables;
    private final UnreachableServers unreachable = new UnreachableServers();
    private final Set<WatchedSocket> sockets = new HashSet<>();
    private boolean isRunning;

    /// @param tables the directory with the kernel's tables of connections; it need not exist.
    SocketWatch(Path tables) {
        this.tables = tables;
    }

    UnreachableServers unreachable() {
        return unreachable;
    }

    synchronized void add(WatchedSocket socket) {
        sockets.add(socket);
        if (!isRunning) {
            // The thread must not keep the class loader or the thread locals of its first user.
            Thread thread = new Thread(null, this::run, "tamada-socket-watch", 0, false);
            thread.setContextClassLoader(null);
            thread.setDaemon(true);
            thread.start();
            isRunning = true;
        }
    }

    synchronized void remove(WatchedSocket socket) {
        sockets.remove(socket);
    }

    /// The thread must end if the result is empty.
    private synchronized List<WatchedSocket> openSockets() {
        isRunning = !sockets.isEmpty();
        return List.copyOf(sockets);
    }

    private void run() {
        Map<InetSocketAddress, ConnectProbe> probes = new HashMap<>();
        for (List<WatchedSocket> open = openSockets(); !open.isEmpty(); open = openSockets()) {
            try {
                check(open, probes);
            } catch (OutOfMemoryError shortage) {
                // An application that survives this still needs its watch.
            }
            // An interrupt would end every later pause at once.
            Thread.interrupted();
            LockSupport.parkNanos(CHECK_INTERVAL.toNanos());
        }
        probes.values().forEach(ConnectProbe::close);
    }

    private void check(List<WatchedSocket> open, Map<InetSocketAddress, ConnectProbe> probes) {
        long now = System.nanoTime();
        List<WatchedSocket> waiting =
                open.stream()
                        .filter(socket -> socket.activity().needsCheck(now))
                        .collect(Collectors.toList());
        Set<InetSocketAddress> stillProbed = new HashSet<>();
        if (!waiting.isEmpty()) {
            TcpTable table = TcpTable.read(tables, open);
            for (WatchedSocket socket : waiting) {
                TcpState state = table.stateOf(socket);
                Duration unanswered =
                        socket.activity().noteRetransmission(state == TcpState.RETRANSMITTING, now);
                if (state == TcpState.ACKNOWLEDGED && socket.sendsKeepalives()) {
                    socket.activity().noteDelivered(now);
                } else if (state != TcpState.RETRANSMITTING && !socket.isClosed()) {
                    ConnectProbe probe = probes.computeIfAbsent(socket.server(), ConnectProbe::new);
                    if (probe.isAnswered()
                            || haveReceivedSince(siblingsOf(socket, open), probe.startedAt())) {
                        noteAnswer(socket, state, now);
                    } else {
                        stillProbed.add(socket.server());
                        unanswered = Duration.ofNanos(now - probe.startedAt());
                    }
                }
                if (unanswered.compareTo(limit(socket, state)) >= 0) {
                    abort(socket, siblingsOf(socket, open), table);
                }
            }
        }
        probes.forEach((server, probe) -> {
            if (!stillProbed.contains(server)) {
                probe.close();
            }
        });
        probes.keySet().retainAll(stillProbed);
    }

    private static List<WatchedSocket> siblingsOf(WatchedSocket socket, List<WatchedSocket> open) {
        InetSocketAddress server = socket.server();
        return open.stream().filter(it -> it.server().equals(server)).collect(Collectors.toList());
    }

    private static boolean haveReceivedSince(List<WatchedSocket> siblings, long time) {
        return siblings.stream().anyMatch(it -> it.activity().hasReceivedSince(time));
    }

    private static void noteAnswer(WatchedSocket socket, TcpState state, long now) {
        socket.activity().noteProbeAnswered(now);
        if (state == TcpState.UNKNOWN && socket.sendsKeepalives()) {
            // The machine has outlived the last write, so a long query needs no further probe.
            socket.activity().noteDelivered(now);
        }
    }

    private static Duration limit(WatchedSocket socket, TcpState state) {
        Duration limit = socket.timeout().minus(SocketActivity.FIRST_CHECK_DELAY);
        return state == TcpState.WINDOW_CLOSED && limit.compareTo(BUSY_SERVER_TIMEOUT) < 0
                ? BUSY_SERVER_TIMEOUT
                : limit;
    }

    /// A pool would otherwise validate its other connections in turn, and wait for each of them.
    /// A connection stays if the kernel shows that it has lost nothing, because the address may
    /// have moved to another machine, or the network may have lost only one connection.
    private void abort(WatchedSocket failed, List<WatchedSocket> siblings, TcpTable table) {
        unreachable.add(failed.server());
        failed.abort();
        for (WatchedSocket sibling : siblings) {
            TcpState state = table.stateOf(sibling);
            boolean mayWork =
                    (state == TcpState.ACKNOWLEDGED && sibling.sendsKeepalives())
                            || state == TcpState.IN_FLIGHT
                            || state == TcpState.WINDOW_CLOSED;
            if (!mayWork && sibling.timeout().compareTo(failed.timeout()) <= 0) {
                sibling.abort();
            }
        }
    }
}
