package io.tamada.chaos.faults;

import java.time.Duration;

/// Delays the packets to and from one port on the loopback device.
public final class PortDelay implements AutoCloseable {

    private final PacketDelay delay;
    private final int port;

    private PortDelay(PacketDelay delay, int port) {
        this.delay = delay;
        this.port = port;
    }

    public static PortDelay begin(int port, Duration oneWay) {
        var result = new PortDelay(PacketDelay.begin(oneWay), port);
        result.change("-I");
        return result;
    }

    private void change(String command) {
        IptablesFaults.iptables(
                command,
                IptablesFaults.rule(
                        "--destination", "127.0.0.1", "--destination-port", port, delay.target()));
        IptablesFaults.iptables(
                command,
                IptablesFaults.rule(
                        "--source", "127.0.0.1", "--source-port", port, delay.target()));
    }

    @Override
    public void close() {
        change("-D");
        delay.close();
    }
}
