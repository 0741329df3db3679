package io.tamada.cli.unmanage;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The addresses in the applications' URLs, and the units that keep them working without an agent.
///
/// @param server the address of PostgreSQL that the member publishes.
/// @param listen the IP addresses on which PostgreSQL listens; `*` stands for all.
/// @param port the port on which it listens.
/// @param ports the ports of the poolers and of HAProxy.
/// @param forwarder the program `systemd-socket-proxyd`; null if it is not installed.
/// @param virtualIp null if the cluster has none.
/// @param device the interface that has the virtual IP address; null if there is none, or if a
///     command of the user moves the address.
/// @param ip the program of iproute2; null if it is not installed.
@RecordBuilder
record ClientAddresses(
        HostPort server,
        List<String> listen,
        int port,
        List<Integer> ports,
        @Nullable Path forwarder,
        @Nullable String virtualIp,
        @Nullable String device,
        @Nullable Path ip)
        implements ClientAddressesBuilder.With {

    private static final String EVERY_ADDRESS = "all|.*/0\\.0\\.0\\.0";
    private static final Set<String> WITH_PASSWORD = Set.of("scram-sha-256", "md5", "password");

    /// Returns why the other ports cannot be forwarded to PostgreSQL, or null if they can. The
    /// server sees this machine as the client of a forwarded connection, so its rules must not
    /// grant this machine more than any other.
    @Nullable String whyNotForwarded(List<ManagedServer.AccessLine> rules) {
        List<ManagedServer.AccessLine> remote =
                rules.stream()
                        .filter(it -> !it.type().equals("local"))
                        .filter(it ->
                                !it.databases().equals("replication")
                                        || !WITH_PASSWORD.contains(it.method()))
                        .toList();
        boolean acceptsEverybody =
                remote.stream()
                        .anyMatch(it ->
                                it.type().matches("host|hostssl")
                                        && it.databases().equals("all")
                                        && it.users().equals("all")
                                        && it.address().matches(EVERY_ADDRESS));
        List<String> replicating =
                rules.stream()
                        .filter(it ->
                                !it.type().equals("local")
                                        && it.databases().contains("replication"))
                        .map(ManagedServer.AccessLine::address)
                        .toList();
        if (!acceptsEverybody
                || (!replicating.isEmpty()
                        && replicating.stream().noneMatch(it -> it.matches(EVERY_ADDRESS)))
                || !remote.stream().allMatch(it -> WITH_PASSWORD.contains(it.method()))) {
            return "pg_hba.conf restricts clients by their address or has a method without a password, and a forwarded client would bypass that";
        }
        return forwarder == null ? "systemd-socket-proxyd is not installed" : null;
    }

    /// Returns why this machine cannot keep the virtual IP address, or null if it can.
    @Nullable String whyNotKept() {
        if (device == null) {
            return "this machine does not hold it, or tamada.virtual_ip_command moves it";
        }
        return ip == null ? "the program ip (iproute2) is not installed" : null;
    }

    String url() {
        return "postgresql://USER:PASSWORD@%s/DATABASE".formatted(server);
    }

    /// Returns the address at which this machine reaches its own ports.
    String localHost() {
        String first = listen.getFirst();
        return listen.stream().anyMatch(it -> it.matches("\\*|0\\.0\\.0\\.0"))
                ? "127.0.0.1"
                : first.equals("::") ? "::1" : first;
    }

    String socketUnit(String unit) {
        StringBuilder streams = new StringBuilder();
        for (int further : ports) {
            for (String host : listen.contains("*") ? List.of("*") : listen) {
                streams.append("ListenStream=")
                        .append(
                                host.equals("*")
                                        ? Integer.toString(further)
                                        : new HostPort(host, further).toString())
                        .append('\n');
            }
        }
        return """
        [Unit]
        Description=Further ports of %s

        [Socket]
        %sBindIPv6Only=%s
        FreeBind=yes
        KeepAlive=yes
        NoDelay=yes

        [Install]
        WantedBy=sockets.target
        """
                .formatted(unit, streams, listen.contains("*") ? "both" : "ipv6-only");
    }

    /// The limit is above that of PostgreSQL, so that a client gets the server's own error. Each
    /// connection takes six file descriptors.
    String forwardingUnit(String unit, int maxConnections) {
        int limit = 2 * maxConnections;
        return """
        [Unit]
        Description=Forwarding of further ports to %s

        [Service]
        ExecStart=%s --connections-max=%d %s
        User=postgres
        LimitNOFILE=%d
        """
                .formatted(unit, forwarder, limit, new HostPort(localHost(), port), 8L * limit);
    }

    /// With the prefix length 32, the machine does not use the address for its own connections.
    String addressUnit(String unit) {
        return """
        [Unit]
        Description=Further IP address of %s
        After=network-online.target
        Wants=network-online.target

        [Service]
        Type=oneshot
        RemainAfterExit=yes
        ExecStart=%s address replace %s/32 dev %s
        ExecStop=-%2$s address delete %3$s/32 dev %4$s

        [Install]
        WantedBy=multi-user.target
        """
                .formatted(unit, ip, virtualIp, device);
    }
}
