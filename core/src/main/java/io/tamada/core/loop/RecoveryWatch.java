package io.tamada.core.loop;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides whether a node in a cluster of two may start its etcd member. A sole voting member is a
/// majority by itself. If `tamada node recover-etcd` was run on the other node, it would run a
/// second etcd cluster, and with it a second primary.
final class RecoveryWatch {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);

    /// Without a synchronous standby, the start is delayed by this long for a node that does not
    /// respond.
    private static final Duration START_DELAY = Duration.ofSeconds(20);

    /// An etcd member that was in service this recently is restarted without a confirmation, so
    /// that a crash of etcd alone does not turn the loss of the standby into an outage.
    private static final Duration RESTART_PERIOD = Duration.ofSeconds(30);

    /// How long the local etcd member has to wait before it is started.
    enum StartDelay {
        NONE,
        LIMITED,
        UNTIL_CONFIRMED
    }

    private final EtcdCluster cluster;

    /// The ID of the learner that reported in the last poll that it is a voting member under
    /// another etcd leader; zero if there is none.
    private long independent;

    /// Whether the learner reported in the last poll that it is still a learner.
    private boolean isStillLearner;

    private boolean hasChecked;
    private @Nullable Monotonic clearedAt;
    private @Nullable Monotonic waitingSince;

    /// Since when the other node has responded with the handshake of an earlier release.
    private @Nullable Monotonic earlierReleaseSince;

    RecoveryWatch(EtcdCluster cluster) {
        this.cluster = cluster;
    }

    /// Polls the status of the learner. This must be called before the member list is read. A
    /// voting member never becomes a learner, so a list that is read later and still shows the
    /// member as a learner comes from a diverged etcd cluster.
    void poll(@Nullable KnownCluster known) {
        independent = 0;
        isStillLearner = false;
        EtcdMember learner = known == null ? null : learnerOfOnlyVoter(known);
        if (known != null
                && learner != null
                && cluster.status(learner.clientUrls().getFirst(), STATUS_TIMEOUT)
                        instanceof EtcdResult.Done<EtcdMemberStatus>(EtcdMemberStatus status)
                && status.memberId() == learner.id()) {
            isStillLearner = status.learner();
            if (!status.learner()
                    && status.leaderId() != 0
                    && status.leaderId() != known.memberId()) {
                independent = learner.id();
            }
        }
    }

    private static @Nullable EtcdMember learnerOfOnlyVoter(KnownCluster known) {
        boolean isOnlyVoter =
                known.members().stream()
                        .allMatch(member -> member.learner() != (member.id() == known.memberId()));
        return known.members().stream()
                .filter(member -> isOnlyVoter && member.learner() && !member.clientUrls().isEmpty())
                .findFirst()
                .orElse(null);
    }

    /// Returns whether the learner has been recovered. This also detects a recovery by an earlier
    /// release, which begins no generation.
    boolean isSuperseded(@Nullable Members read) {
        return read != null
                && read.members().stream()
                        .anyMatch(member -> member.learner() && member.id() == independent);
    }

    /// The facts of one cycle.
    ///
    /// @param synchronous whether a synchronous standby is on record.
    /// @param met the nodes that have responded to a handshake in this cycle.
    /// @param running whether the local etcd member is running.
    /// @param served whether etcd has responded in this cycle, and lists the local member.
    record StartFacts(
            @Nullable KnownCluster known,
            NodeId self,
            boolean synchronous,
            List<Handshake> met,
            boolean running,
            boolean served) {}

    /// Lets the member start once, because the operator has recovered etcd on this node.
    void allowStart(Monotonic now) {
        clearedAt = now;
    }

    /// This must be called in every cycle.
    StartDelay startDelay(StartFacts facts, Monotonic now) {
        // A member that the previous run of the agent has left running has not been interrupted.
        boolean isAdopted = facts.running() && !hasChecked;
        hasChecked = true;
        KnownCluster known = facts.known();
        NodeId other = known == null ? null : otherOfTwo(known, facts.self());
        if (isAdopted
                || facts.served()
                || (known != null && other != null && confirms(other, known, facts.met(), now))) {
            clearedAt = now;
        }
        if (known == null
                || other == null
                || facts.running()
                || (clearedAt != null && now.isBefore(clearedAt.plus(RESTART_PERIOD)))) {
            waitingSince = null;
            return StartDelay.NONE;
        }
        if (facts.synchronous()) {
            return StartDelay.UNTIL_CONFIRMED;
        }
        waitingSince = waitingSince == null ? now : waitingSince;
        return learnerOfOnlyVoter(known) != null && now.isBefore(waitingSince.plus(START_DELAY))
                ? StartDelay.LIMITED
                : StartDelay.NONE;
    }

    /// Returns the other node, if this node's member may be a majority without it. While the vote
    /// moves, the other node is briefly a second voter and then has no member. The stored list may
    /// be one such step behind.
    private static @Nullable NodeId otherOfTwo(KnownCluster known, NodeId self) {
        if (known.members().size() > 2
                || known.members().stream()
                        .noneMatch(
                                member -> member.id() == known.memberId() && !member.learner())) {
            return null;
        }
        for (EtcdMember member : known.members()) {
            if (member.id() != known.memberId() && member.isOfNode()) {
                return new NodeId(member.name());
            }
        }
        List<NodeId> others =
                known.nodes().stream()
                        .map(KnownCluster.KnownNode::id)
                        .filter(node -> !node.equals(self))
                        .toList();
        return others.size() == 1 ? others.getFirst() : null;
    }

    /// The agent confirms, because a learner that has been restarted responds to no client until it
    /// has reached a voting member.
    private boolean confirms(NodeId other, KnownCluster known, List<Handshake> met, Monotonic now) {
        Handshake answer =
                met.stream()
                        .filter(it -> it.id().equals(other))
                        .filter(it -> it.etcdClusterId() == known.clusterId())
                        .findFirst()
                        .orElse(null);
        if (answer == null || independent != 0) {
            earlierReleaseSince = null;
            return isStillLearner;
        }
        if (answer.generations() != null) {
            return !answer.generations().isRecovering()
                    && answer.generations().newest() <= known.generations().own();
        }
        // An earlier release does not report a recovery. If it had made one, its etcd member would
        // have responded as a voter by the end of the delay.
        earlierReleaseSince = earlierReleaseSince == null ? now : earlierReleaseSince;
        return isStillLearner || now.isAtOrAfter(earlierReleaseSince.plus(START_DELAY));
    }
}
