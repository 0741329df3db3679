package io.tamada.features.clusters;

import io.tamada.config.NewCluster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The host cluster's record of one dedicated cluster.
///
/// @param id that of the operation that has created the cluster. A later cluster with the same name
///     has another ID.
/// @param created false while the cluster is being created. Only then may its first node
///     initialize a database.
/// @param port the first port of its [PortBlock].
/// @param nodeCount how many machines the cluster should run on.
/// @param nodes the names of its machines in the host cluster.
/// @param departed former machines that have left the host cluster.
/// @param backupLocation the repository that the host has assigned; empty if it has assigned none.
record DedicatedCluster(
        String name,
        String id,
        boolean created,
        int version,
        ResourcePlan plan,
        int port,
        NewCluster.SyncPreset synchronous,
        int nodeCount,
        List<String> nodes,
        List<String> departed,
        String backupLocation) {

    /// Returns the name of the entry in the host's secret store that holds the cluster's secret.
    static String secretName(String id) {
        return "dedicated-" + id;
    }

    PortBlock ports() {
        return new PortBlock(port);
    }

    DedicatedCluster asCreated() {
        return new DedicatedCluster(
                name,
                id,
                true,
                version,
                plan,
                port,
                synchronous,
                nodeCount,
                nodes,
                departed,
                backupLocation);
    }

    DedicatedCluster withBackupLocation(String location) {
        return new DedicatedCluster(
                name,
                id,
                created,
                version,
                plan,
                port,
                synchronous,
                nodeCount,
                nodes,
                departed,
                location);
    }

    /// Replaces the machines that have left the host cluster. A cluster that has lost all its
    /// machines stays as it is, because a new node would have no data to copy.
    ///
    /// @param machines all machines of the host cluster, including those that are down.
    /// @param running the machines that can take a new node, the preferred ones first.
    DedicatedCluster placedOn(Collection<String> machines, List<String> running) {
        List<String> placed = new ArrayList<>(nodes);
        placed.retainAll(machines);
        if (placed.isEmpty() || !created) {
            return this;
        }
        for (String machine : running) {
            if (placed.size() < nodeCount
                    && machines.contains(machine)
                    && !placed.contains(machine)) {
                placed.add(machine);
            }
        }
        List<String> gone =
                Stream.concat(departed.stream(), nodes.stream())
                        .filter(machine -> !placed.contains(machine))
                        .distinct()
                        .toList();
        return new DedicatedCluster(
                name,
                id,
                created,
                version,
                plan,
                port,
                synchronous,
                nodeCount,
                placed,
                gone,
                backupLocation);
    }
}
