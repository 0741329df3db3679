package io.tamada.features.clusters.inventory;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.command.PortBlock;
import io.tamada.config.NewCluster;
import io.tamada.features.clusters.shared.FollowerSlots;
import io.tamada.features.clusters.shared.ResourcePlan;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
/// @param backupAccess identifies the keys and the options that the host last had for that
///     repository; null if they are not known.
/// @param origin null if the cluster has taken nothing from another one.
@RecordBuilder
public record DedicatedCluster(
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
        String backupLocation,
        @Nullable String backupAccess,
        @Nullable ClusterOrigin origin)
        implements DedicatedClusterBuilder.With {

    /// Returns the name of the entry in the host's secret store that holds the cluster's secret.
    public static String secretName(String id) {
        return "dedicated-" + id;
    }

    public PortBlock ports() {
        return new PortBlock(port);
    }

    public DedicatedCluster asCreated() {
        return withCreated(true);
    }

    public DedicatedCluster withOrigin(UnaryOperator<ClusterOrigin> change) {
        return origin == null ? this : withOrigin(change.apply(origin));
    }

    /// Returns the name of the cluster from which this one streams, or null if it is no follower.
    public @Nullable String followed() {
        return origin != null && origin.kind() == ClusterOrigin.OriginKind.FOLLOWER
                ? origin.source()
                : null;
    }

    public boolean isFork() {
        return origin != null && origin.kind() == ClusterOrigin.OriginKind.FORK;
    }

    public boolean awaitsData() {
        return origin != null && origin.awaitsData();
    }

    /// Whether this cluster follows the source, or is still being copied from it.
    boolean dependsOn(String source) {
        return origin != null
                && origin.source().equals(source)
                && (origin.awaitsData() || followed() != null);
    }

    /// Returns the name of the slot that this cluster has on its source while it is a follower.
    public String slot() {
        return FollowerSlots.nameOf(name, id);
    }

    /// Replaces the machines that have left the host cluster. A cluster that has lost all its
    /// machines stays as it is, because a new node would have no data to copy.
    ///
    /// @param machines all machines of the host cluster, including those that are down.
    /// @param running the machines that can take a new node, the preferred ones first.
    public DedicatedCluster placedOn(Collection<String> machines, List<String> running) {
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
        return withNodes(placed).withDeparted(gone);
    }
}
