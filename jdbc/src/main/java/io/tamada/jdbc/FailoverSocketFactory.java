package io.tamada.jdbc;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/// Creates sockets that fail when the server's machine has stopped responding, and that wait for
/// any time while it responds. Java has no `TCP_USER_TIMEOUT`, which does this for libpq.
///
/// The parameter `deadHostTimeout` of the URL is the number of seconds without a response.
public final class FailoverSocketFactory extends SocketFactory {

    private static final String PARAMETER = "deadHostTimeout";
    private static final int DEFAULT_SECONDS = 3;

    /// One keepalive is sent each second, and Linux counts at most 127 of them.
    private static final int MAX_SECONDS = 120;

    private static final int MIN_SECONDS = 2;

    /// The driver creates a factory for each connection.
    private static final SocketWatch SHARED_WATCH = new SocketWatch(Path.of("/proc/net"));

    private final SocketWatch watch;
    private final Duration timeout;

    /// @param connection the parameters of the connection, which the driver passes.
    public FailoverSocketFactory(Properties connection) {
        this(SHARED_WATCH, timeoutOf(connection));
    }

    FailoverSocketFactory(SocketWatch watch, Duration timeout) {
        this.watch = watch;
        this.timeout = timeout;
    }

    private static Duration timeoutOf(Properties connection) {
        String text = connection.getProperty(PARAMETER, Integer.toString(DEFAULT_SECONDS));
        int seconds = text.matches("[0-9]{1,3}") ? Integer.parseInt(text) : 0;
        if (seconds < MIN_SECONDS || seconds > MAX_SECONDS) {
            // The value is not shown, because a mistyped URL can put the password into it.
            throw new IllegalArgumentException(
                    String.format(
                            "%s must be a number of seconds from %d to %d",
                            PARAMETER, MIN_SECONDS, MAX_SECONDS));
        }
        return Duration.ofSeconds(seconds);
    }

    @Override
    public Socket createSocket() {
        return new WatchedSocket(watch, timeout);
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return connected(new InetSocketAddress(host, port), null);
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort)
            throws IOException {
        return connected(
                new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort)
            throws IOException {
        return connected(
                new InetSocketAddress(host, port), new InetSocketAddress(localHost, localPort));
    }

    private Socket connected(InetSocketAddress server, @Nullable InetSocketAddress local)
            throws IOException {
        Socket socket = createSocket();
        try {
            socket.bind(local);
            socket.connect(server);
            return socket;
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }
}
