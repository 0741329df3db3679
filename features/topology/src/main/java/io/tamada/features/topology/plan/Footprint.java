package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.membership.MembershipSettings;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.platform.settings.SettingValues;
import java.util.List;

/// What a cluster runs if it has these nodes and this configuration.
///
/// @param nodes the database nodes.
/// @param managedEtcd whether the nodes run etcd themselves.
public record Footprint(
        List<String> nodes, List<String> witnesses, ClusterConfig config, boolean managedEtcd) {

    /// Returns 0 for one server, 1 with pooling, 2 with replicas, and 3 with high availability.
    public int stage() {
        if (nodes.size() > 1 && machines() >= ClusterShape.HA_NODES && config.automaticFailover()) {
            return 3;
        }
        return nodes.size() > 1 ? 2 : Math.min(1, poolers().size());
    }

    /// Returns the nodes that run PgBouncer, unless it is in its grace period.
    List<String> poolers() {
        return config.pooling().enabled()
                        && TopologySettings.poolingEnd(ClusterConfigCodec.values(config)) == null
                ? nodes
                : List.of();
    }

    /// Returns the nodes that are to run HAProxy.
    public List<String> proxies() {
        SettingValues values = ClusterConfigCodec.values(config);
        return nodes.stream().filter(node -> TopologySettings.runsProxy(values, node)).toList();
    }

    /// Returns the number of voting etcd members on the nodes. Of two nodes, only one votes.
    int voters() {
        if (!managedEtcd) {
            return 0;
        }
        return machines() == 2 ? 1 : Math.min(machines(), MembershipSettings.MAX_VOTERS);
    }

    int machines() {
        return nodes.size() + witnesses.size();
    }
}
