package io.tamada.jdbc;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What Linux reports about some connections in `/proc/net/tcp` and `/proc/net/tcp6`.
final class TcpTable {

    enum TcpState {
        /// The peer has acknowledged all data and the last keepalive.
        ACKNOWLEDGED,
        /// Data was sent again, and the peer has acknowledged nothing since then.
        RETRANSMITTING,
        /// The peer does not read. The kernel asks it at intervals that grow to two minutes.
        WINDOW_CLOSED,
        /// Data or a keepalive is on its way.
        IN_FLIGHT,
        /// The peer has not answered the last two keepalives.
        KEEPALIVES_LOST,
        /// The system has no such table, or the table lacks the connection or its timers.
        UNKNOWN
    }

    /// The row of an established connection.
    private static final Pattern ROW =
            Pattern.compile(
                    " *\\d+: \\w+:(?<key>\\w+ \\w+:\\w+) 01 (?<queued>\\w+):\\w+ (?<timer>\\w+):\\w+"
                            + " (?<retransmits>\\w+) +\\d+ +(?<probes>\\d+) ");

    private static final String NO_TIMER = "00";
    private static final String KEEPALIVE_TIMER = "02";
    private static final String WINDOW_TIMER = "04";
    private static final String NONE = "00000000";

    private final Map<Socket, TcpState> states = new HashMap<>();

    private TcpTable() {}

    static TcpTable read(Path directory, List<? extends Socket> sockets) {
        Map<String, Socket> wanted = new HashMap<>();
        for (Socket socket : sockets) {
            byte[] address = socket.getInetAddress().getAddress();
            wanted.put(key(socket, address), socket);
            if (address.length == 4) {
                byte[] mapped = ByteBuffer.allocate(16).putInt(8, 0xffff).array();
                System.arraycopy(address, 0, mapped, 12, 4);
                wanted.put(key(socket, mapped), socket);
            }
        }
        TcpTable table = new TcpTable();
        // Java uses IPv6 sockets where it can, and each file costs a scan of all connections.
        table.add(directory.resolve("tcp6"), wanted);
        if (table.states.size() < sockets.size()) {
            table.add(directory.resolve("tcp"), wanted);
        }
        return table;
    }

    /// The kernel prints an address as 32-bit numbers in the byte order of the machine.
    private static String key(Socket socket, byte[] remoteAddress) {
        StringBuilder key = new StringBuilder(String.format("%04X ", socket.getLocalPort()));
        ByteBuffer words = ByteBuffer.wrap(remoteAddress).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            key.append(String.format("%08X", words.getInt()));
        }
        return key.append(String.format(":%04X", socket.getPort())).toString();
    }

    private void add(Path file, Map<String, Socket> wanted) {
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                Matcher row = ROW.matcher(line);
                Socket socket = row.lookingAt() ? wanted.get(row.group("key")) : null;
                if (socket != null) {
                    states.put(socket, stateIn(row));
                }
            }
        } catch (IOException | SecurityException unavailable) {
            // The state of the remaining sockets is unknown.
        }
    }

    private static TcpState stateIn(Matcher row) {
        String timer = row.group("timer");
        if (timer.equals(NO_TIMER)) {
            // Sandboxes that emulate Linux print zeros in all these columns.
            return TcpState.UNKNOWN;
        }
        if (timer.equals(WINDOW_TIMER)) {
            return TcpState.WINDOW_CLOSED;
        }
        if (!row.group("queued").equals(NONE)) {
            return row.group("retransmits").equals(NONE)
                    ? TcpState.IN_FLIGHT
                    : TcpState.RETRANSMITTING;
        }
        int probes = Integer.parseInt(row.group("probes"));
        if (!timer.equals(KEEPALIVE_TIMER) || probes == 1) {
            return TcpState.IN_FLIGHT;
        }
        return probes == 0 ? TcpState.ACKNOWLEDGED : TcpState.KEEPALIVES_LOST;
    }

    TcpState stateOf(Socket socket) {
        return states.getOrDefault(socket, TcpState.UNKNOWN);
    }
}
