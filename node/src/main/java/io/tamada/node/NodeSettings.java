package io.tamada.node;

import io.tamada.config.Secret;
import io.tamada.core.membership.MembershipSettings.Founding;
import io.tamada.core.net.HostPort;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings that a node needs to discover the other nodes and to run etcd with them.
///
/// @param application the name under which all nodes are deployed, which is also the cluster name.
/// @param host the address at which other nodes reach this node, or null if the node detects it
///     through a discovery handshake with itself.
/// @param listen the address on which all services listen, or `*` for all addresses.
/// @param secret authenticates a node as part of the cluster.
/// @param leaveOnStop whether the node leaves the cluster permanently when it is stopped.
record NodeSettings(
        String application,
        @Nullable String host,
        String listen,
        NodePorts ports,
        Secret secret,
        DiscoverySettings sources,
        Etcd etcd,
        NodePaths places,
        @Nullable Proxy proxy,
        boolean leaveOnStop) {

    /// The ports of the node's services, which are the same on every node.
    record NodePorts(int postgres, int api, int etcdClient, int etcdPeer) {}

    /// The sources of node discovery.
    ///
    /// @param apis the base URLs of location APIs.
    /// @param names DNS names, each of which resolves to addresses of nodes.
    record DiscoverySettings(List<URI> apis, List<String> hosts, List<String> names) {
        DiscoverySettings {
            apis = List.copyOf(apis);
            hosts = List.copyOf(hosts);
            names = List.copyOf(names);
        }

        int count() {
            return apis.size() + names.size() + (hosts.isEmpty() ? 0 : 1);
        }
    }

    /// @param hosts the addresses of an external etcd; empty if the nodes manage their own.
    /// @param vote whether this node may run an etcd member.
    /// @param founding which node bootstraps a new cluster.
    /// @param founders how many nodes must be present before they bootstrap a cluster together.
    /// @param removalDelay how long a node must be absent before it is removed automatically.
    /// @param changes whether this node applies membership changes when it holds the membership
    ///     lock. If false, the node only logs the changes that it would make.
    record Etcd(
            List<HostPort> hosts,
            boolean vote,
            Founding founding,
            int founders,
            Duration removalDelay,
            boolean changes) {
        Etcd {
            hosts = List.copyOf(hosts);
        }

        boolean isExternal() {
            return !hosts.isEmpty();
        }
    }

    /// @param data PostgreSQL's data directory.
    /// @param volume the directory of the node's other files, which must persist as long as the
    ///     data.
    record NodePaths(Path data, Path volume) {

        boolean hasData() {
            return Files.exists(data.resolve("PG_VERSION"));
        }
    }

    record Proxy(int writePort, int readPort, int statisticsPort) {}
}
