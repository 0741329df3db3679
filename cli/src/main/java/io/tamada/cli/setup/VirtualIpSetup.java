package io.tamada.cli.setup;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.ProgressList;
import io.tamada.command.WatchOptions;
import io.tamada.core.net.HostPort;
import io.tamada.node.SupervisedHaproxy;
import io.tamada.platform.os.VirtualIp;
import io.tamada.platform.runtime.Deadline;
import io.tamada.platform.settings.ClusterSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What `tamada setup` does for the option `--virtual-ip`.
final class VirtualIpSetup {

    private static final String OPTION = "--virtual-ip";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final int CONNECT_TIMEOUT_MILLIS = 1000;
    private static final double POLL_INTERVAL_SECONDS = 0.25;

    private VirtualIpSetup() {}

    /// Returns null without the option.
    static @Nullable VirtualIp of(SetupOptions options) {
        return VirtualIp.parse(options.virtualIp);
    }

    /// Returns the section `tamada` for a new cluster. HAProxy gives the address a port that
    /// bypasses the poolers.
    static Map<String, Object> settings(VirtualIp address) {
        String name = ClusterSettings.VIRTUAL_IP.name();
        return SupervisedHaproxy.findExecutable() == null
                ? Map.of(name, address.toString())
                : Map.of(name, address.toString(), "routing", Map.of("enabled", true));
    }

    static void checkOption(SetupOptions options, boolean joins, String nodeAddress)
            throws CommandException {
        if (options.virtualIp == null) {
            return;
        }
        VirtualIp address = of(options);
        if (address == null) {
            throw CommandException.invalid(
                    OPTION, "'%.40s'".formatted(options.virtualIp), VirtualIp.EXPECTED);
        } else if (address.host().equals(nodeAddress)) {
            throw CommandException.invalid(OPTION, "the address of this node", VirtualIp.EXPECTED);
        } else if (!joins && new HostPort(nodeAddress, 0).isLoopback()) {
            throw CommandException.invalid(
                    OPTION,
                    "a node on the loopback interface",
                    "a node with an --address in the same subnet");
        }
    }

    /// Waits until the poolers of a first node accept connections at the address.
    ///
    /// @return the error with which setup is to end, or null.
    static @Nullable CommandException verify(
            NodePlan plan, NodeService service, ProgressList progress) {
        VirtualIp address = of(plan.options());
        if (address == null || !plan.isFirst()) {
            return null;
        }
        progress.begin("Checking the virtual IP address");
        Deadline deadline = Deadline.after(TIMEOUT);
        while (!deadline.hasPassed() && WatchOptions.slept(POLL_INTERVAL_SECONDS)) {
            try (var socket = new Socket()) {
                // Another machine that has the address would accept the connection too.
                if (NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address.host()))
                        != null) {
                    socket.connect(
                            new InetSocketAddress(address.host(), plan.options().poolerPort),
                            CONNECT_TIMEOUT_MILLIS);
                    progress.done();
                    return null;
                }
            } catch (IOException _) {
                // The poolers are still starting.
            }
        }
        progress.end("failed");
        return new CommandException(
                1,
                "The cluster is running, but this node has not taken the address %s. To see the reason, run: %s"
                        .formatted(address, service.command("doctor")));
    }
}
