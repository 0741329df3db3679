package io.tamada.node;

import io.tamada.core.loop.MembershipStatusHolder;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.node.etcd.SupervisedEtcd;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Reports whether the node's etcd member trusts the CAs of the present cluster secrets, and
/// restarts the member if it does not.
public final class EtcdTrust {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    public enum TrustState {
        /// The node runs no etcd member.
        NONE,
        /// The member does not respond, or knows no leader.
        UNAVAILABLE,
        /// The member needs a restart.
        OUTDATED,
        CURRENT;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final SupervisedEtcd etcd;
    private final EtcdCluster cluster;
    private final NodeId id;
    private final MembershipStatusHolder membership;

    EtcdTrust(
            SupervisedEtcd etcd,
            EtcdCluster cluster,
            NodeId id,
            MembershipStatusHolder membership) {
        this.etcd = etcd;
        this.cluster = cluster;
        this.id = id;
        this.membership = membership;
    }

    /// Returns the names of all nodes of the cluster, including those that are down.
    public List<String> nodeNames() {
        List<NodeRecord> nodes = membership.latest().nodes();
        return nodes.stream()
                .filter(node -> !node.leaves() && !node.isReplacedIn(nodes))
                .map(node -> node.name().value())
                .toList();
    }

    public TrustState state() throws IOException {
        // This is checked first. A response that follows it then comes from the restarted process.
        boolean isOutdated = etcd.isCaFileChanged();
        List<EtcdMember> members = membership.latest().members();
        List<String> urls =
                members.stream()
                        .filter(member -> member.name().equals(id.value()))
                        .flatMap(member -> member.clientUrls().stream())
                        .toList();
        if (urls.isEmpty()) {
            return members.isEmpty() || etcd.observe().running()
                    ? TrustState.UNAVAILABLE
                    : TrustState.NONE;
        }
        if (cluster.status(urls.getFirst(), STATUS_TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(var status)
                && status.leaderId() != 0) {
            return isOutdated ? TrustState.OUTDATED : TrustState.CURRENT;
        }
        return TrustState.UNAVAILABLE;
    }

    /// Returns at once. The member is restarted within a second, unless it is up to date.
    public void restartIfOutdated() throws IOException {
        etcd.restartIfCaFileChanged();
    }
}
