package io.tamada.config;

import io.tamada.core.fencing.FencingStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What Patroni has no word for: `tamada` in the file.
///
/// @param guard whether the process outside the virtual machine is wanted that ends the server
///     when the lease runs out; `automatic` when it is not said.
/// @param node null where this machine is no whole node.
/// @param joins whether it is for another node to create the cluster.
public record TamadaSettings(
        FencingStatus.Mode guard,
        @Nullable Node node,
        boolean joins,
        List<Webhook> webhooks,
        PoolerSettings pooler) {

    TamadaSettings withWebhooks(List<Webhook> others) {
        return new TamadaSettings(guard, node, joins, others, pooler);
    }

    /// This machine is a whole node: it looks after its certificates, and after etcd where the file
    /// names none.
    ///
    /// @param secret proves that a node belongs to the cluster.
    /// @param hosts where other nodes may be; one that answers is enough.
    /// @param vote whether it may have a member of etcd.
    /// @param runsEtcd whether the nodes have an etcd of their own.
    public record Node(
            Secret secret,
            List<String> hosts,
            boolean vote,
            int etcdClientPort,
            int etcdPeerPort,
            boolean runsEtcd) {

        public static final int MINIMUM_SECRET_LENGTH = 16;

        public Node {
            hosts = List.copyOf(hosts);
        }
    }

    /// Whether `etcd3` is what the nodes say themselves, and changes with them.
    boolean followsEtcd() {
        return node != null && node.runsEtcd();
    }
}
