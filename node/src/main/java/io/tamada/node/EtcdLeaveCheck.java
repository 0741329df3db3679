package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Checks whether etcd keeps its majority without this node's member. The check runs before
/// PostgreSQL is stopped, while the node can still refuse to leave.
final class EtcdLeaveCheck {

    static final String ONLY_NODE =
            "this is the only node of the cluster; to shut the cluster down, stop the node instead";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    private final EtcdCluster cluster;
    private final NodeId self;
    private final Function<EtcdMember, String> names;

    EtcdLeaveCheck(EtcdCluster cluster, NodeId self, Function<EtcdMember, String> names) {
        this.names = names;
        this.cluster = cluster;
        this.self = self;
    }

    /// Returns the reason why the node must not leave, or null if it may. This method blocks for
    /// several seconds if other members are unreachable.
    @Nullable String whyNot() {
        if (!(cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>(Members now))) {
            return "etcd is unreachable because a majority of its voting members is"
                    + " down; start them first";
        }
        boolean hasVote = false;
        int voters = 0;
        int present = 0;
        int learners = 0;
        List<String> silent = new ArrayList<>();
        for (EtcdMember member : now.members()) {
            if (member.name().equals(self.value())) {
                hasVote = !member.learner();
                continue;
            }
            boolean answers = status(cluster, member) != null;
            if (member.learner()) {
                learners += answers ? 1 : 0;
                continue;
            }
            voters++;
            present += answers ? 1 : 0;
            if (!answers) {
                silent.add(names.apply(member));
            }
        }
        if (!hasVote) {
            return null;
        }
        if (voters == 0) {
            // A reachable learner is promoted before this member is removed.
            return learners > 0 ? null : ONLY_NODE;
        }
        return present > voters / 2
                ? null
                : ("without this node etcd would have no majority, because these"
                                + " voting members are unreachable: %s. Start them, or remove those"
                                + " that are permanently lost with: tamada node remove NAME")
                        .formatted(String.join(", ", silent));
    }

    /// Returns the status that the member reports, or null if the member is unreachable.
    static @Nullable EtcdMemberStatus status(EtcdCluster cluster, EtcdMember member) {
        return !member.clientUrls().isEmpty()
                        && cluster.status(member.clientUrls().getFirst(), STATUS_TIMEOUT)
                                instanceof
                                EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status)
                ? status
                : null;
    }
}
