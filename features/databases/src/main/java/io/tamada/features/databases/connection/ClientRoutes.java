package io.tamada.features.databases.connection;

import io.tamada.core.net.HostPort;
import io.tamada.features.address.shared.SharedAddress;
import io.tamada.features.api.ClientPorts;
import io.tamada.features.databases.connection.KnownAddresses.NodeAddresses;
import io.tamada.features.databases.model.DatabaseSettings;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The addresses at which applications reach the primary and the standbys.
///
/// @param direct reaches the primary without a pooler.
public record ClientRoutes(ClientRoute write, ClientRoute read, ClientRoute direct) {

    /// How the driver chooses among the hosts of a URL.
    public enum HostChoice {
        PRIMARY,
        PREFER_STANDBY,
        /// Every host routes to a suitable server.
        ANY
    }

    /// @param single the best address for a driver that accepts only one.
    /// @param kind determines how far the single address survives a failure.
    public record ClientRoute(
            List<HostPort> hosts, HostChoice choice, HostPort single, RouteKind kind) {}

    public enum RouteKind {
        PROXY,
        POOLERS,
        SERVERS
    }

    /// @param nodes not empty.
    /// @param running the names of the members that are up.
    public static ClientRoutes of(
            DatabaseSettings settings,
            boolean pooling,
            List<NodeAddresses> nodes,
            String leader,
            Set<String> running) {
        ClientRoutes own = ofNodes(pooling, nodes, leader, running);
        List<HostPort> write = settings.clientAddress();
        List<HostPort> read = settings.readAddress().isEmpty() ? write : settings.readAddress();
        ClientRoute writers =
                write.isEmpty()
                        ? own.write()
                        : new ClientRoute(
                                write, HostChoice.PRIMARY, write.getFirst(), RouteKind.PROXY);
        return new ClientRoutes(
                writers,
                read.isEmpty()
                        ? own.read()
                        : new ClientRoute(read, HostChoice.ANY, read.getFirst(), RouteKind.PROXY),
                // With pooling, a proxy may route to the poolers.
                write.isEmpty() || pooling ? own.direct() : writers);
    }

    /// Returns these routes with the virtual IP address in place of the nodes. The names that the
    /// operator has configured take precedence, because they may stand for that address.
    public ClientRoutes at(SharedAddress.@Nullable AddressRoute shared) {
        if (shared == null) {
            return this;
        }
        ClientPorts ports = shared.ports();
        RouteKind kind = ports.pooled() ? RouteKind.POOLERS : RouteKind.PROXY;
        ClientRoute unpooled =
                shared.directPort() == 0 || direct.kind() == RouteKind.PROXY
                        ? direct
                        : single(shared.host(), shared.directPort(), RouteKind.PROXY);
        return new ClientRoutes(
                write.kind() == RouteKind.PROXY
                        ? write
                        : single(shared.host(), ports.write(), kind),
                read.kind() == RouteKind.PROXY ? read : single(shared.host(), ports.read(), kind),
                unpooled);
    }

    /// Returns the routes of a cluster that has another region. The poolers of a standby region
    /// accept clients too, so a driver must check that the server accepts writes.
    public ClientRoutes amongRegions() {
        var checked =
                new ClientRoute(write.hosts(), HostChoice.PRIMARY, write.single(), write.kind());
        return new ClientRoutes(checked, read, direct.equals(write) ? checked : direct);
    }

    private static ClientRoute single(String host, int port, RouteKind kind) {
        var address = new HostPort(host, port);
        return new ClientRoute(List.of(address), HostChoice.ANY, address, kind);
    }

    /// Returns the direct route of a login that only reads. It must not insist on a server that
    /// accepts writes, which a follower does not have.
    ClientRoute directForReaders() {
        if (direct.kind() == RouteKind.SERVERS) {
            return new ClientRoute(direct.hosts(), HostChoice.ANY, direct.single(), direct.kind());
        }
        return direct.equals(write) ? read : direct;
    }

    /// Returns whether clients use the own address of the only node. No other machine would serve a
    /// client that gives up on it, and the URLs change anyway when a node is added.
    boolean namesOnlyNode() {
        return direct.kind() == RouteKind.SERVERS
                && direct.hosts().size() == 1
                && write.kind() != RouteKind.PROXY
                && write.single().host().equals(direct.single().host());
    }

    /// Returns what the URLs depend on. Unlike the single addresses, it is the same under every
    /// leader.
    public List<List<HostPort>> hostLists() {
        return List.of(write.hosts(), read.hosts());
    }

    private static ClientRoutes ofNodes(
            boolean pooling, List<NodeAddresses> nodes, String leader, Set<String> running) {
        List<HostPort> servers = nodes.stream().map(NodeAddresses::server).distinct().toList();
        var direct =
                new ClientRoute(servers, HostChoice.PRIMARY, servers.getFirst(), RouteKind.SERVERS);
        List<NodeAddresses> withProxy = nodes.stream().filter(it -> it.proxy() != null).toList();
        if (pooling && !withProxy.isEmpty()) {
            // The pooler of a standby keeps serving when the node of the primary fails.
            HostPort single = proxy(standbyOrAny(withProxy, leader, running));
            List<HostPort> poolers =
                    withProxy.stream().map(ClientRoutes::proxy).distinct().toList();
            return new ClientRoutes(
                    new ClientRoute(poolers, HostChoice.ANY, single, RouteKind.POOLERS),
                    new ClientRoute(
                            poolers.stream().map(ClientRoutes::readOnlyPooler).toList(),
                            HostChoice.ANY,
                            readOnlyPooler(single),
                            RouteKind.POOLERS),
                    direct);
        }
        // A member that went down while pooling was on still has the address of its pooler.
        boolean hasProxies =
                nodes.stream().allMatch(it -> it.proxy() != null || !running.contains(it.name()));
        Function<NodeAddresses, HostPort> address =
                node -> hasProxies && node.proxy() != null ? proxy(node) : node.server();
        List<HostPort> hosts = nodes.stream().map(address).distinct().toList();
        NodeAddresses primary =
                nodes.stream()
                        .filter(it -> it.name().equals(leader))
                        .findFirst()
                        .orElse(nodes.getFirst());
        return new ClientRoutes(
                new ClientRoute(
                        hosts, HostChoice.PRIMARY, address.apply(primary), RouteKind.SERVERS),
                new ClientRoute(
                        hosts,
                        hosts.size() == 1 ? HostChoice.ANY : HostChoice.PREFER_STANDBY,
                        address.apply(standbyOrAny(nodes, leader, running)),
                        RouteKind.SERVERS),
                direct);
    }

    private static NodeAddresses standbyOrAny(
            List<NodeAddresses> nodes, String leader, Set<String> running) {
        return Collections.min(
                nodes,
                Comparator.comparing((NodeAddresses node) -> !running.contains(node.name()))
                        .thenComparing(node -> node.name().equals(leader))
                        .thenComparing(NodeAddresses::name));
    }

    private static HostPort proxy(NodeAddresses node) {
        return Objects.requireNonNull(node.proxy());
    }

    private static HostPort readOnlyPooler(HostPort readWrite) {
        return new HostPort(readWrite.host(), readWrite.port() + 1);
    }
}
