package io.tamada.features.kubernetes;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.EtcdDepartures;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the nodes of pods that scaling down has deleted, so that the leader keeps no WAL for
/// them. A pod cannot do this itself, because it cannot tell scaling down from a restart.
final class SurplusPodRemover {

    private static final Logger LOG = LoggerFactory.getLogger(SurplusPodRemover.class);

    /// A new pod has a node record before it is a member, and before this pod sees the new size.
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(30);

    private final PodCluster cluster;
    private final ReleaseFiles files;
    private final Map<NodeRecord, Monotonic> surplusSince = new HashMap<>();

    SurplusPodRemover(PodCluster cluster, ReleaseFiles files) {
        this.cluster = cluster;
        this.files = files;
    }

    void poll() throws IOException {
        ClusterView view = cluster.view();
        List<NodeRecord> surplus =
                PodRules.isPrimary(view, cluster.self())
                        ? PodRules.surplus(
                                cluster.node().membership().nodes(), view, files.replicas())
                        : List.of();
        surplusSince.keySet().retainAll(surplus);
        for (NodeRecord node : surplus) {
            Monotonic since = surplusSince.computeIfAbsent(node, _ -> cluster.now());
            if (cluster.now().isAtOrAfter(since.plus(REMOVAL_DELAY))) {
                remove(node);
            }
        }
    }

    private void remove(NodeRecord node) {
        AgentSettings settings = cluster.context().settings();
        var departures =
                new EtcdDepartures(cluster.etcd().kv(), settings.namespace(), settings.scope());
        if (departures.remove(node.name(), List.of(node), PodCluster.TIMEOUT)
                        instanceof EtcdResult.Done<Boolean>(Boolean removed)
                && removed) {
            LOG.info(
                    "{} has been removed from the cluster, because the release was scaled down.",
                    node.name());
            surplusSince.remove(node);
        }
    }
}
