package io.tamada.platform.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.newsclub.net.unix.AFUNIXDatagramSocket;
import org.newsclub.net.unix.AFUNIXSocketAddress;

/// In the place of systemd, at the other end of its socket.
class SystemdTest {

    private static String hear(AFUNIXDatagramSocket systemd) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[200], 200);
        systemd.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.UTF_8);
    }

    private static void talk(AFUNIXSocketAddress address, String named) throws IOException {
        try (AFUNIXDatagramSocket systemd = AFUNIXDatagramSocket.newInstance()) {
            systemd.bind(address);
            systemd.setSoTimeout(10_000);
            Systemd manager = new Systemd(Map.of("NOTIFY_SOCKET", named));
            manager.ready();
            assertThat(hear(systemd)).isEqualTo("READY=1");
            manager.reloading();
            assertThat(hear(systemd)).matches("RELOADING=1\nMONOTONIC_USEC=\\d+");
        }
    }

    @Test
    void whoWaitsIsToldByAFileOrByAName(@TempDir Path directory) throws IOException {
        Path socket = directory.resolve("notify");
        talk(AFUNIXSocketAddress.of(socket), socket.toString());
        String name = "tamada-test-" + ProcessHandle.current().pid();
        talk(AFUNIXSocketAddress.inAbstractNamespace(name), "@" + name);
    }

    @Test
    void withoutASystemdNobodyIsTold() {
        new Systemd(Map.of()).ready();
        new Systemd(Map.of("NOTIFY_SOCKET", "/nowhere/at/all")).ready();
    }
}
