package io.tamada.features.kubernetes;

import io.tamada.config.AgentSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.time.Monotonic;
import io.tamada.dcs.EtcdDepartures;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.rest.api.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the nodes of pods that scaling down has deleted, so that the leader keeps no WAL for
/// them. A pod cannot do this itself, because it cannot tell scaling down from a restart.
final class SurplusPodRemover {

    private static final Logger LOG = LoggerFactory.getLogger(SurplusPodRemover.class);

    /// A new pod has a node record before it is a member, and before this pod sees the new size.
    private static final Duration REMOVAL_DELAY = Duration.ofSeconds(30);

    private final LocalPod pod;
    private final ReleaseFiles files;
    private final Map<NodeRecord, Monotonic> surplusSince = new HashMap<>();
    private volatile @Nullable String conflict;

    SurplusPodRemover(LocalPod pod, ReleaseFiles files) {
        this.pod = pod;
        this.files = files;
    }

    /// Returns why a pod that scaling down has deleted stays a member, or null if none does.
    @Nullable String conflict() {
        return conflict;
    }

    void poll() throws IOException {
        ClusterView view = pod.context().cluster().lastView();
        if (!PodRules.isPrimary(view, pod.self())) {
            conflict = null;
            surplusSince.clear();
            return;
        }
        List<NodeRecord> nodes = pod.node().membership().nodes();
        Dependencies dependencies = Dependencies.of(view);
        int replicas = files.replicas();
        conflict = PodRules.dependencyConflict(nodes, dependencies, replicas);
        List<NodeRecord> surplus = PodRules.surplus(nodes, view, dependencies, replicas);
        surplusSince.keySet().retainAll(surplus);
        for (NodeRecord node : surplus) {
            Monotonic since = surplusSince.computeIfAbsent(node, _ -> pod.now());
            if (pod.now().isAtOrAfter(since.plus(REMOVAL_DELAY))) {
                remove(node);
            }
        }
    }

    private void remove(NodeRecord node) throws UnavailableException {
        AgentSettings settings = pod.context().settings();
        var departures =
                new EtcdDepartures(
                        pod.context().cluster().kv(), settings.namespace(), settings.scope());
        if (departures.remove(node.name(), List.of(node), LocalPod.TIMEOUT)
                        instanceof EtcdResult.Done<Boolean>(Boolean removed)
                && removed) {
            LOG.info(
                    "{} has been removed from the cluster, because the release was scaled down.",
                    node.name());
            surplusSince.remove(node);
        }
    }
}
