package io.tamada.config;

import io.tamada.core.fencing.FencingStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The section `tamada`, which holds the settings that Patroni does not have.
///
/// @param guard the mode of the guard, the process outside the JVM that stops the server when the
///     lease expires; `automatic` by default.
/// @param node null if the section `tamada.node` is absent.
/// @param joins whether this node joins a cluster that another node bootstraps.
/// @param plainHealthChecks whether a REST API with TLS also answers health checks without it.
/// @param tuningMemoryMb the value of `tamada.tuning.memory`; zero if it is not set.
/// @param witness whether this node runs no PostgreSQL.
public record TamadaSettings(
        FencingStatus.FencingMode guard,
        @Nullable Node node,
        boolean joins,
        NodePoolerSettings pooler,
        boolean plainHealthChecks,
        long tuningMemoryMb,
        boolean witness) {

    /// Returns the running settings with the value that a reload can change.
    TamadaSettings reloadedInto(TamadaSettings running) {
        return new TamadaSettings(
                running.guard,
                running.node,
                running.joins,
                running.pooler,
                running.plainHealthChecks,
                tuningMemoryMb,
                running.witness);
    }

    /// The section `tamada.node`. With it, the node manages its own certificates, and also runs
    /// etcd if the file configures none.
    ///
    /// @param secret the secret that proves that a node belongs to the cluster.
    /// @param caName the cluster name from which the CA is derived; null for the scope.
    /// @param hosts the seed list of other nodes; one reachable node is enough.
    /// @param vote whether this node may run an etcd member.
    /// @param runsEtcd whether the cluster uses managed etcd.
    public record Node(
            Secret secret,
            @Nullable String caName,
            List<String> hosts,
            boolean vote,
            int etcdClientPort,
            int etcdPeerPort,
            boolean runsEtcd) {

        public static final int MINIMUM_SECRET_LENGTH = 16;

        public Node {
            hosts = List.copyOf(hosts);
        }

        public String caNameIn(String scope) {
            return caName == null ? scope : caName;
        }
    }

    /// Whether `etcd3` is derived from the managed etcd and changes with its membership.
    boolean followsEtcd() {
        return node != null && node.runsEtcd();
    }
}
