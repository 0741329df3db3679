package io.tamada.cli.setup;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A node as `tamada setup` will make it.
///
/// @param others where other nodes are; empty for the first one.
/// @param etcd empty where the nodes run it.
/// @param passwords those that the operator has given; the others are derived from the secret.
/// @param takenOver whether the cluster has begun with a server that was there before.
/// @param options for what nobody is asked about.
@RecordBuilder
record NodePlan(
        String cluster,
        String name,
        String address,
        List<String> others,
        List<HostPort> etcd,
        Path data,
        Secret secret,
        Map<ClusterAccount, Secret> passwords,
        boolean takenOver,
        boolean pooling,
        NewCluster.SyncPreset synchronous,
        List<String> tlsNames,
        SetupOptions options)
        implements NodePlanBuilder.With {

    static final String REPLICATOR = "tamada_replicator";

    boolean isFirst() {
        return others.isEmpty();
    }

    /// Whether this node takes over the server that runs on this machine.
    boolean takesOver() {
        return isFirst() && takenOver;
    }

    String superuser() {
        return ClusterAccount.SUPERUSER.defaultUser(takenOver);
    }

    Secret password(ClusterAccount account) {
        return passwords.getOrDefault(account, account.derivedPassword(secret));
    }

    /// Nodes on addresses of the loopback share one machine, and so its ports.
    String listen() {
        return new HostPort(address, 0).isLoopback() ? address : "*";
    }

    Path caCertificate() {
        return NodeDirectory.of(data).caCertificate();
    }

    Path certificate() {
        return caCertificate().resolveSibling("node.pem");
    }

    /// Returns the value of `--synchronous` that describes a running cluster.
    static NewCluster.SyncPreset synchronousOf(ClusterConfig config) {
        return switch (config.synchronous().mode()) {
            case OFF -> NewCluster.SyncPreset.OFF;
            case QUORUM -> NewCluster.SyncPreset.QUORUM;
            case ON ->
                    config.synchronous().strict()
                            ? NewCluster.SyncPreset.STRICT
                            : NewCluster.SyncPreset.ON;
        };
    }
}
