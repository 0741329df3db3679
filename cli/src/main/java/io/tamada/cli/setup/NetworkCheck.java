package io.tamada.cli.setup;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.Obstacles;
import io.tamada.core.net.HostPort;
import io.tamada.platform.os.UnixUser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Checks that a node can run with the address and the ports that `tamada setup` was given.
record NetworkCheck(NodePlan plan, Obstacles obstacles) {

    private static final String POOLER = "--pooler-port";
    private static final Path UNPRIVILEGED_PORTS =
            Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");

    private record Port(String option, String purpose, int number) {}

    private List<Port> ports() {
        SetupOptions options = plan.options();
        List<Port> ports = new ArrayList<>();
        ports.add(new Port("--port", "PostgreSQL", options.port));
        ports.add(new Port("--api-port", "the REST API", options.apiPort));
        if (plan.etcd().isEmpty()) {
            ports.add(new Port("--etcd-port", "etcd's clients", options.etcdPort));
            ports.add(new Port("--etcd-port", "etcd's peers", options.etcdPort + 1));
        }
        if (plan.pooling()) {
            ports.add(new Port(POOLER, "the read-write pooler", options.poolerPort));
            ports.add(new Port(POOLER, "the read-only pooler", options.poolerPort + 1));
        }
        return ports;
    }

    /// Refuses two services on one port.
    void distinctPorts() throws CommandException {
        Map<Integer, Port> seen = new HashMap<>();
        for (Port port : ports()) {
            Port other = seen.put(port.number(), port);
            if (other != null) {
                throw CommandException.invalid(
                        other.option() + ", " + port.option(),
                        "port %d for both %s and %s"
                                .formatted(port.number(), other.purpose(), port.purpose()),
                        "different ports");
            }
        }
    }

    /// @param hasServer whether a server that `setup` takes over or stops has PostgreSQL's port.
    /// @param owner the agent's user if the caller is root, who can bind every port.
    void usablePorts(boolean hasServer, @Nullable UnixUser owner) throws CommandException {
        int lowest = owner == null ? 0 : lowestUnprivilegedPort();
        for (Port port : ports()) {
            if (hasServer && port.number() == plan.options().port) {
                continue;
            }
            free(port);
            if (port.number() < lowest) {
                obstacles.report(
                        CommandException.invalid(
                                port.option(),
                                port.number() + ", which only root can listen on",
                                lowest + " or higher"));
            }
        }
    }

    private void free(Port port) throws CommandException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(
                    plan.listen().equals("*")
                            ? new InetSocketAddress(port.number())
                            : new InetSocketAddress(plan.listen(), port.number()));
        } catch (IOException taken) {
            String found = "%d (%s)".formatted(port.number(), taken.getMessage());
            if (!port.option().equals(POOLER)) {
                throw CommandException.invalid(port.option(), found, "a free port");
            }
            CommandException problem =
                    CommandException.invalid(
                            POOLER,
                            found,
                            "a free port for %s; if the service of the PgBouncer package uses it, run `systemctl disable --now pgbouncer`"
                                    .formatted(port.purpose()));
            if (plan.isFirst()) {
                obstacles.report(problem);
            } else {
                // The node is useful as a standby until its pooler can start.
                obstacles.warn(String.valueOf(problem.getMessage()));
            }
        }
    }

    private static int lowestUnprivilegedPort() {
        try {
            return Integer.parseInt(Files.readAllLines(UNPRIVILEGED_PORTS).getFirst().strip());
        } catch (IOException | NumberFormatException unknown) {
            return 0;
        }
    }

    void address() throws CommandException {
        String found = "'" + plan.address() + "'";
        if (plan.address().contains("_") || plan.address().contains("%")) {
            obstacles.report(
                    CommandException.invalid(
                            "--address",
                            found + ", which TLS clients cannot verify",
                            "a host name without underscores, or an IP address without a zone"));
            return;
        }
        try {
            InetAddress _ = InetAddress.getByName(plan.address());
        } catch (UnknownHostException unknown) {
            obstacles.report(
                    CommandException.invalid(
                            "--address",
                            found + ", which cannot be resolved",
                            "a host name or an IP address of this machine"));
        }
    }

    /// Refuses an address at which the nodes of the cluster would not find this node.
    ///
    /// @param members the hosts that the cluster's members have published.
    void addressAmong(List<String> members) throws CommandException {
        boolean isLoopback = new HostPort(plan.address(), 0).isLoopback();
        if (isLoopback
                && !members.isEmpty()
                && members.stream().noneMatch(host -> new HostPort(host, 0).isLoopback())) {
            obstacles.report(
                    CommandException.invalid(
                            "--address",
                            "the loopback address " + plan.address(),
                            "an address that the other nodes can reach"));
        }
    }
}
