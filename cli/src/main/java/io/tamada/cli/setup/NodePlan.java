package io.tamada.cli.setup;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.command.ClusterAccount;
import io.tamada.config.NewCluster;
import io.tamada.config.NodeDirectory;
import io.tamada.config.Secret;
import io.tamada.core.net.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The settings of the node that `tamada setup` will create.
///
/// @param others the hosts of existing nodes; empty for the first node.
/// @param etcd the addresses of an external etcd; empty if the nodes manage etcd.
/// @param passwords those that the operator has given; the others are derived from the secret.
/// @param takenOver whether the cluster was created from an existing server.
/// @param options the source of the settings for which there is no prompt.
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
        boolean fastFailover,
        List<String> tlsNames,
        SetupOptions options)
        implements NodePlanBuilder.With {

    static final String REPLICATOR = ClusterAccount.REPLICATION.defaultUser(false);

    boolean isFirst() {
        return others.isEmpty();
    }

    /// Whether this is the first node of a cluster that does not follow another region.
    boolean isOriginal() {
        return isFirst() && !options.isStandbyRegion();
    }

    /// Whether this node takes over the server that runs on this machine.
    boolean takesOver() {
        return isOriginal() && takenOver;
    }

    String superuser() {
        return ClusterAccount.SUPERUSER.defaultUser(takenOver);
    }

    Secret password(ClusterAccount account) {
        return passwords.getOrDefault(account, account.derivedPassword(secret));
    }

    /// Nodes with loopback addresses share one machine and its ports, so each listens only on its
    /// own address.
    String listen() {
        return new HostPort(address, 0).isLoopback() ? address : "*";
    }

    Path caCertificate() {
        return NodeDirectory.of(data).caCertificate();
    }

    Path certificate() {
        return NodeDirectory.of(data).certificate();
    }
}
