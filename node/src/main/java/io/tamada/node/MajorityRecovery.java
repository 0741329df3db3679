package io.tamada.node;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import io.tamada.core.port.NodeFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Recovers from the loss of etcd's majority by making this node's member the only member of the
/// cluster, after checking for reasons to refuse. Recovery runs only on an operator's command,
/// because only a person can know that the other nodes are lost and not merely partitioned.
final class MajorityRecovery {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final EtcdCluster cluster;
    private final Restart standAlone;
    private final NodeFiles files;
    private final NodeId self;
    private final Function<EtcdMember, String> names;

    interface Restart {
        /// Restarts the local member as the only member. Returns false if no member is supposed to
        /// run on this node.
        boolean alone(boolean learner);
    }

    MajorityRecovery(
            EtcdCluster cluster,
            Restart standAlone,
            NodeFiles files,
            NodeId self,
            Function<EtcdMember, String> names) {
        this.names = names;
        this.cluster = cluster;
        this.standAlone = standAlone;
        this.files = files;
        this.self = self;
    }

    /// @param forced whether to proceed even if the reachable voters form a majority or one of them
    ///     has a longer log.
    OperatorRequest.OperatorResponse standAlone(boolean forced) throws InterruptedException {
        if (cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>) {
            return refused(
                    "etcd is responding, so a majority of its voting members is running"
                            + " and no recovery is needed");
        }
        if (!(files.read() instanceof NodeFiles.StoredCluster.Known(KnownCluster known))
                || known.clusterId() == 0) {
            return refused(
                    "this node has no record of an etcd cluster; run the command on"
                            + " another node");
        }
        List<EtcdMember> voters =
                known.members().stream().filter(member -> !member.learner()).toList();
        EtcdMember own = null;
        for (EtcdMember member : known.members()) {
            if (member.name().equals(self.value())) {
                own = member;
            }
        }
        if (own == null) {
            return refused(
                    "this node has no etcd member; run the command on one of: " + names(voters));
        }
        if (own.learner()) {
            List<EtcdMember> running =
                    voters.stream()
                            .filter(voter -> EtcdLeaveCheck.status(cluster, voter) != null)
                            .toList();
            if (!running.isEmpty()) {
                return refused(
                        "this node is an etcd learner, and a voting member is still"
                                + " running; run the command on: "
                                + names(running));
            }
        }
        String against = forced || own.learner() ? null : whyNot(own, voters);
        if (against != null) {
            return refused(against);
        }
        if (!standAlone.alone(own.learner())) {
            return refused(
                    "this node is not supposed to run an etcd member; see its log for"
                            + " the reason");
        }
        long end = System.nanoTime() + RECOVERY_TIMEOUT.toNanos();
        while (System.nanoTime() < end) {
            if (cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>(Members now)
                    && isAlone(now)) {
                return new OperatorRequest.OperatorResponse(
                        true,
                        "etcd now runs with this node as its only member. The other nodes rejoin"
                                + " when they are started. When the cluster has a leader again,"
                                + " remove each node that is permanently lost with: tamada node remove NAME");
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return refused(
                "etcd did not start as a single member in time; see the node's log"
                        + " for the reason");
    }

    /// etcd removes the other voters, but keeps any learner that is listed in its last snapshot.
    /// Such a learner may hold entries that this member lacks, so it is removed and has to rejoin
    /// too.
    private boolean isAlone(Members now) {
        for (EtcdMember other : now.members()) {
            if (other.learner()) {
                EtcdResult<Members> _ = cluster.remove(other.id(), TIMEOUT);
            }
        }
        return now.members().size() == 1;
    }

    /// Returns the reason to refuse the recovery, or null if there is none.
    private @Nullable String whyNot(EtcdMember own, List<EtcdMember> voters) {
        EtcdMemberStatus ours = EtcdLeaveCheck.status(cluster, own);
        List<EtcdMember> alive = new ArrayList<>();
        for (EtcdMember voter : voters) {
            EtcdMemberStatus theirs =
                    voter.equals(own) ? null : EtcdLeaveCheck.status(cluster, voter);
            if (theirs != null) {
                alive.add(voter);
                if (ours != null && theirs.raftIndex() > ours.raftIndex()) {
                    return names.apply(voter)
                            + " is also running and has newer etcd data than this node; run the"
                            + " command there";
                }
            }
        }
        return alive.size() + 1 > voters.size() / 2
                ? names(alive)
                        + " and this node form a majority, so etcd recovers automatically as"
                        + " soon as they can reach each other"
                : null;
    }

    private String names(List<EtcdMember> members) {
        return String.join(", ", members.stream().map(names).toList());
    }

    private static OperatorRequest.OperatorResponse refused(String why) {
        return new OperatorRequest.OperatorResponse(false, why);
    }
}
