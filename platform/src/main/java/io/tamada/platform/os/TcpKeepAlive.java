package io.tamada.platform.os;

import java.io.IOException;
import java.net.Socket;
import jdk.net.ExtendedSocketOptions;

/// Detects the failure of the other machine while a connection waits for a long request. A machine
/// that fails closes no connection.
public final class TcpKeepAlive {

    private static final int INTERVAL_SECONDS = 5;
    private static final int PROBES = 5;

    private TcpKeepAlive() {}

    /// Makes the connection fail after 30 seconds without a packet from the other machine. This
    /// does not apply while sent data is unacknowledged, because TCP then retransmits instead.
    public static void enable(Socket socket) throws IOException {
        socket.setKeepAlive(true);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, INTERVAL_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, INTERVAL_SECONDS);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, PROBES);
    }
}
