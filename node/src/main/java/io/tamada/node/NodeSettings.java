package io.tamada.node;

import io.tamada.config.Secret;
import io.tamada.core.membership.MembershipSettings.Founding;
import io.tamada.core.net.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node has to know to find the others and to run etcd with them.
///
/// @param application the name under which all nodes are deployed; that of the cluster as well.
/// @param host where others reach this node; null where it finds out by meeting itself.
/// @param listen the address that everything listens on; `*` for every one.
/// @param secret proves that a node belongs to the cluster.
/// @param leaveOnStop whether an ordinary stop means that the node goes for good.
record NodeSettings(
        String application,
        @Nullable String host,
        String listen,
        Ports ports,
        Secret secret,
        Sources sources,
        Etcd etcd,
        Places places,
        @Nullable Proxy proxy,
        boolean leaveOnStop) {

    /// The same on every node.
    record Ports(int postgres, int api, int etcdClient, int etcdPeer) {}

    /// Where nodes are listed.
    ///
    /// @param apis base URLs of location APIs.
    /// @param names whose every address is a node's, as DNS has it.
    record Sources(List<URI> apis, List<String> hosts, List<String> names) {
        Sources {
            apis = List.copyOf(apis);
            hosts = List.copyOf(hosts);
            names = List.copyOf(names);
        }

        int count() {
            return apis.size() + names.size() + (hosts.isEmpty() ? 0 : 1);
        }
    }

    /// @param hosts an etcd that others run; empty where the nodes make one of their own.
    /// @param vote whether this node may have a member of it.
    /// @param founding who begins a new cluster.
    /// @param founders how many nodes have to be there before they do so together.
    /// @param silence after which an absent node is removed without its own word.
    /// @param changes whether this node, when it has the turn, changes the membership or only says
    ///     how it would.
    record Etcd(
            List<HostPort> hosts,
            boolean vote,
            Founding founding,
            int founders,
            Duration silence,
            boolean changes) {
        Etcd {
            hosts = List.copyOf(hosts);
        }

        boolean isExternal() {
            return !hosts.isEmpty();
        }
    }

    /// @param data PostgreSQL's.
    /// @param volume what else the node keeps, which has to last as long.
    record Places(Path data, Path volume) {}

    record Proxy(int writePort, int readPort, int statisticsPort) {}
}
