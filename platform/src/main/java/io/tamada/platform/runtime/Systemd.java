package io.tamada.platform.runtime;

import java.io.IOException;
import java.net.DatagramPacket;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.newsclub.net.unix.AFUNIXDatagramSocket;
import org.newsclub.net.unix.AFUNIXSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the service manager what it waits for, by the protocol of sd_notify(3). A unit of
/// `Type=notify` or `notify-reload`, as Patroni's packages have had since 4.1, is ended at its
/// start timeout when it hears nothing.
public final class Systemd {

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    /// Null when systemd does not wait for news.
    private final @Nullable String socket;

    public Systemd(Map<String, String> environment) {
        String named = environment.get("NOTIFY_SOCKET");
        this.socket = named == null || named.isEmpty() ? null : named;
    }

    /// Signals are heard from now on.
    public void ready() {
        tell("READY=1");
    }

    /// The settings are read again; to be followed by [#ready()].
    public void reloading() {
        // Java reads the clock that systemd means, CLOCK_MONOTONIC.
        long now = TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
        tell("RELOADING=1\nMONOTONIC_USEC=" + now);
    }

    private void tell(String state) {
        if (socket == null) {
            return;
        }
        byte[] datagram = state.getBytes(StandardCharsets.UTF_8);
        try (AFUNIXDatagramSocket sender = AFUNIXDatagramSocket.newInstance()) {
            sender.connect(address(socket));
            sender.send(new DatagramPacket(datagram, datagram.length));
        } catch (IOException e) {
            LOG.warn("cannot tell the service manager at {}: {}", socket, e.getMessage());
        }
    }

    /// A leading `@` stands for a name that is in no directory.
    private static AFUNIXSocketAddress address(String socket) throws IOException {
        return socket.startsWith("@")
                ? AFUNIXSocketAddress.inAbstractNamespace(socket.substring(1))
                : AFUNIXSocketAddress.of(socket.getBytes(StandardCharsets.UTF_8));
    }
}
