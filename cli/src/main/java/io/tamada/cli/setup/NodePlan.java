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
        Map<Account, Secret> passwords,
        boolean takenOver,
        boolean pooling,
        NewCluster.Synchronous synchronous,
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
        return Account.SUPERUSER.defaultUser(takenOver);
    }

    Secret password(Account account) {
        return passwords.getOrDefault(account, account.derivedPassword(secret));
    }

    /// Nodes on addresses of the loopback share one machine, and so its ports.
    String listen() {
        return new HostPort(address, 0).isLoopback() ? address : "*";
    }

    Path authority() {
        return NodeDirectory.of(data).authority();
    }

    Path certificate() {
        return authority().resolveSibling("node.pem");
    }

    /// Returns the value of `--synchronous` that describes a running cluster.
    static NewCluster.Synchronous synchronousOf(ClusterConfig config) {
        return switch (config.synchronous().mode()) {
            case OFF -> NewCluster.Synchronous.OFF;
            case QUORUM -> NewCluster.Synchronous.QUORUM;
            case ON ->
                    config.synchronous().strict()
                            ? NewCluster.Synchronous.STRICT
                            : NewCluster.Synchronous.ON;
        };
    }
}
