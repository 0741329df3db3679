package io.tamada.features.topology.plan;

import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides whether a cluster works as its configuration describes.
public final class TopologyHealthRules {

    private TopologyHealthRules() {}

    /// Returns the first problem, or null if there is none.
    ///
    /// @param nodes the nodes that must be serving.
    /// @param servingPoolers the members whose read-write pooler passes its health check.
    public static @Nullable String problem(
            ClusterShape shape, List<String> nodes, Set<String> servingPoolers) {
        String leader = shape.leader();
        if (leader == null || !shape.isServing(leader)) {
            return "The cluster has no running primary.";
        }
        for (String node : nodes) {
            String problem = problemOf(node, shape, nodes.size() - 1);
            if (problem != null) {
                return problem;
            }
            boolean pools = servingPoolers.contains(node);
            if (shape.config().pooling().enabled() != pools) {
                return "The pooler of %s %s; see tamada config pooling."
                        .formatted(node, pools ? "is still running" : "is not serving");
            }
        }
        Footprint footprint = shape.footprint();
        if (footprint.managedEtcd()
                && (!shape.etcd().isSettled(new MemberName(leader))
                        || (footprint.stage() == 3
                                && shape.etcd().voters() < ClusterShape.HA_NODES))) {
            return "The votes of etcd are not distributed yet; see tamada node list.";
        }
        SyncState sync = shape.view().sync();
        return nodes.size() > 1
                        && shape.config().synchronous().isOn()
                        && (sync == null || sync.standbys().isEmpty())
                ? "The primary has no synchronous standby yet."
                : null;
    }

    private static @Nullable String problemOf(String node, ClusterShape shape, int standbys) {
        NodeReport report = shape.reports().get(node);
        if (!shape.isServing(node)) {
            return node + " is not streaming.";
        } else if (report == null) {
            return "The agent of %s does not respond.".formatted(node);
        } else if (report.certificatePending()) {
            return "The certificate of %s does not have the addresses of HAProxy yet."
                    .formatted(node);
        } else if (!TopologySettings.runsProxy(shape.values(), node)) {
            return null;
        }
        NodeReport.ProxyReport proxy = report.haproxy();
        if (proxy == null) {
            return "HAProxy is not running on %s. %s"
                    .formatted(node, Objects.requireNonNullElse(report.problem(), ""))
                    .strip();
        }
        // A standby that is tagged noloadbalance never receives connections.
        boolean expectsReads =
                standbys > 0
                        && shape.view().members().stream()
                                .noneMatch(it -> it.tags().all().containsKey("noloadbalance"));
        return proxy.primaries() != 1 || (expectsReads && proxy.standbys() == 0)
                ? "HAProxy on %s does not route to the primary and the standbys yet."
                        .formatted(node)
                : null;
    }
}
