package io.tamada.jdbc;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/// A socket with short keepalives, which records for [SocketWatch] when it waits for the server.
/// TLS is layered on top of it.
final class WatchedSocket extends Socket {

    private final SocketWatch watch;
    private final Duration timeout;
    private final SocketActivity activity = new SocketActivity();
    private volatile boolean hasShortKeepalives;
    private volatile boolean wasAborted;

    WatchedSocket(SocketWatch watch, Duration timeout) {
        this.watch = watch;
        this.timeout = timeout;
    }

    Duration timeout() {
        return timeout;
    }

    SocketActivity activity() {
        return activity;
    }

    InetSocketAddress server() {
        return new InetSocketAddress(getInetAddress(), getPort());
    }

    @Override
    public void connect(SocketAddress server, int timeoutMillis) throws IOException {
        int limitMillis = watch.unreachable().connectTimeoutMillis(server, timeoutMillis);
        try {
            super.connect(server, limitMillis);
        } catch (SocketTimeoutException failure) {
            if (limitMillis == timeoutMillis) {
                watch.unreachable().add(server);
            }
            throw failure;
        }
        watch.unreachable().remove(server);
        if (isDirect()) {
            shortenKeepalives();
            watch.add(this);
        }
    }

    /// Behind a SOCKS proxy, neither the kernel nor a probe knows anything about the server.
    private boolean isDirect() {
        ProxySelector proxies = ProxySelector.getDefault();
        if (getInetAddress() == null || proxies == null) {
            return getInetAddress() != null;
        }
        String host = getInetAddress().getHostAddress().replaceFirst("%.*", "");
        URI uri = URI.create("socket://" + (host.contains(":") ? "[" + host + "]" : host));
        return proxies.select(uri).stream().noneMatch(it -> it.type() == Proxy.Type.SOCKS);
    }

    /// The options are looked up by name, because a runtime may lack them or their module.
    private void shortenKeepalives() {
        int count = Math.toIntExact(timeout.toSeconds() - 1);
        Map<String, Integer> values =
                Map.of("TCP_KEEPIDLE", 1, "TCP_KEEPINTERVAL", 1, "TCP_KEEPCOUNT", count);
        int applied = 0;
        try {
            for (SocketOption<?> option : supportedOptions()) {
                Integer value = values.get(option.name());
                if (value != null) {
                    setNumber(option, value);
                    applied++;
                }
            }
        } catch (IOException refused) {
            // The watch then probes the server instead.
            return;
        }
        hasShortKeepalives = applied == values.size();
    }

    private <T> void setNumber(SocketOption<T> option, Integer value) throws IOException {
        setOption(option, option.type().cast(value));
    }

    /// Returns whether the kernel notices a failed machine while no data is unacknowledged.
    boolean sendsKeepalives() {
        try {
            return hasShortKeepalives && getKeepAlive();
        } catch (SocketException closed) {
            return false;
        }
    }

    /// Ends every read and write. The driver's later attempt to close TLS then fails at once too.
    void abort() {
        wasAborted = true;
        try {
            close();
        } catch (IOException failure) {
            // The descriptor is released in any case.
        }
    }

    @Override
    public void close() throws IOException {
        watch.remove(this);
        super.close();
    }

    private IOException explained(IOException failure) {
        if (!wasAborted) {
            return failure;
        }
        IOException explained =
                new SocketException(
                        String.format(
                                "The server %s has not responded within %d s (deadHostTimeout).",
                                server(), timeout.toSeconds()));
        explained.initCause(failure);
        return explained;
    }

    @Override
    public InputStream getInputStream() throws IOException {
        return new FilterInputStream(super.getInputStream()) {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                activity.beginRead();
                try {
                    int count = in.read(bytes, offset, length);
                    activity.noteReceipt();
                    return count;
                } catch (IOException failure) {
                    throw explained(failure);
                }
            }
        };
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        return new FilterOutputStream(super.getOutputStream()) {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                activity.beginWrite();
                try {
                    out.write(bytes, offset, length);
                } catch (IOException failure) {
                    throw explained(failure);
                } finally {
                    activity.endWrite();
                }
            }
        };
    }
}
