package io.tamada.node;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.ControlStore;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the etcd member of a stopping node running until the other node of a two-node cluster has
/// taken over the vote. Otherwise the new primary would lose etcd, and with it the leader lock.
record VoteHandover(EtcdCluster cluster, ControlStore store, NodeId self, MemberName name) {

    private static final Logger LOG = LoggerFactory.getLogger(VoteHandover.class);

    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(30);

    /// A standby that has not taken the leader lock after this time is not going to take it.
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    void await() throws InterruptedException {
        long began = System.nanoTime();
        Duration waited = Duration.ZERO;
        while (isVoteNeededByOther() && otherLeadsOrMay(waited)) {
            if (waited.isZero()) {
                LOG.info("waiting for the other node to take over the etcd vote");
            } else if (waited.compareTo(HANDOVER_TIMEOUT) > 0) {
                LOG.warn(
                        "the other node has not taken over the etcd vote; it cannot accept writes"
                                + " until this node is started again");
                return;
            }
            Thread.sleep(POLL_INTERVAL);
            waited = Duration.ofNanos(System.nanoTime() - began);
        }
    }

    private boolean isVoteNeededByOther() {
        return cluster.members(REQUEST_TIMEOUT) instanceof EtcdResult.Done<Members>(Members now)
                && now.members().size() == 2
                && now.members().stream().anyMatch(member -> isOwn(member) && !member.learner())
                && now.members().stream()
                        .allMatch(member -> isOwn(member) || isRunningOrJoining(member));
    }

    private boolean isRunningOrJoining(EtcdMember member) {
        return member.name().isEmpty() || EtcdLeaveCheck.status(cluster, member) != null;
    }

    private boolean isOwn(EtcdMember member) {
        return member.name().equals(self.value());
    }

    private boolean otherLeadsOrMay(Duration waited) {
        if (!(store.read(REQUEST_TIMEOUT) instanceof ControlStore.ClusterReadResult.Seen seen)) {
            return false;
        }
        var leader = seen.view().leader();
        return leader == null
                ? waited.compareTo(ELECTION_TIMEOUT) < 0
                : !leader.name().equals(name);
    }
}
