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

/// Notifies the service manager with the protocol of `sd_notify(3)`. Without a notification,
/// systemd stops a unit of `Type=notify` or `notify-reload` at its start timeout. Patroni's
/// packages have used such units since version 4.1.
public final class Systemd {

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    /// This field is null if systemd does not expect notifications.
    private final @Nullable String socket;

    public Systemd(Map<String, String> environment) {
        String named = environment.get("NOTIFY_SOCKET");
        this.socket = named == null || named.isEmpty() ? null : named;
    }

    /// Reports that the agent is ready and handles signals.
    public void ready() {
        send("READY=1");
    }

    /// Reports that the settings are being reloaded. A call of [#ready()] must follow.
    public void reloading() {
        // `System.nanoTime` reads `CLOCK_MONOTONIC`, which is the clock that systemd expects.
        long now = TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
        send("RELOADING=1\nMONOTONIC_USEC=" + now);
    }

    private void send(String state) {
        if (socket == null) {
            return;
        }
        byte[] datagram = state.getBytes(StandardCharsets.UTF_8);
        try (AFUNIXDatagramSocket sender = AFUNIXDatagramSocket.newInstance()) {
            sender.connect(address(socket));
            sender.send(new DatagramPacket(datagram, datagram.length));
        } catch (IOException e) {
            LOG.warn("cannot notify the service manager at {}: {}", socket, e.getMessage());
        }
    }

    /// A leading `@` denotes a socket in the abstract namespace.
    private static AFUNIXSocketAddress address(String socket) throws IOException {
        return socket.startsWith("@")
                ? AFUNIXSocketAddress.inAbstractNamespace(socket.substring(1))
                : AFUNIXSocketAddress.of(socket.getBytes(StandardCharsets.UTF_8));
    }
}
