package io.tamada.core.loop;

import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.MembershipRule;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.EtcdMemberStatus;
import io.tamada.core.port.EtcdCluster.EtcdResult;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Looks for a reason to refuse `tamada node recover-etcd` on this node.
///
/// @param status the result of the last cycle of the membership loop.
/// @param met the nodes that responded to the last handshake.
/// @param hasData whether this node has the data of an etcd member.
/// @param mayCreateAgain whether this is the only node, and its etcd data is gone.
record RecoveryCheck(
        EtcdCluster cluster,
        NodeId self,
        MembershipStatus status,
        List<Handshake> met,
        boolean hasData,
        boolean mayCreateAgain) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);

    /// The member of a node whose agent has just responded is more likely to be slow than lost.
    private static final Duration RUNNING_NODE_TIMEOUT = Duration.ofSeconds(10);

    /// Returns the reason to refuse, or null if there is none.
    ///
    /// @param forced whether to proceed even if the reachable voters form a majority, or another
    ///     reachable node has newer etcd data.
    @Nullable String whyNot(@Nullable KnownCluster known, boolean forced) {
        if (cluster.members(TIMEOUT) instanceof EtcdResult.Done<Members>) {
            return "etcd is responding, so a majority of its voting members is running"
                    + " and no recovery is needed";
        }
        if (mayCreateAgain) {
            return null;
        }
        if (known == null || known.clusterId() == 0) {
            return "this node has no record of an etcd cluster; run the command on another node";
        }
        List<EtcdMember> voters =
                known.members().stream().filter(member -> !member.learner()).toList();
        EtcdMember own = known.memberOf(self);
        if (own == null) {
            return "this node has no etcd member; run the command on one of: " + names(voters);
        }
        if (!hasData) {
            return "this node has no usable etcd data; see its log for the reason";
        }
        if (own.learner()) {
            List<EtcdMember> running =
                    voters.stream().filter(voter -> statusOf(voter) != null).toList();
            if (!running.isEmpty()) {
                return "this node is an etcd learner, and a voting member is still"
                        + " running; run the command on: "
                        + names(running);
            }
        }
        if (forced) {
            return null;
        }
        String elsewhere = whyRecoveredElsewhere(known);
        return elsewhere != null || own.learner() ? elsewhere : whyOthersSuffice(own, voters);
    }

    /// A second recovery would replace the first one, and discard what was committed since.
    private @Nullable String whyRecoveredElsewhere(KnownCluster known) {
        for (Handshake other : met) {
            EtcdGenerations theirs = other.generations();
            if (theirs != null
                    && other.etcdClusterId() == known.clusterId()
                    && (theirs.isRecovering()
                            || (theirs.own() > known.generations().own()
                                    && !theirs.isReplaced()))) {
                return ("etcd has been recovered without this node, and %s is running with the"
                                + " newer etcd data; if etcd stays unavailable, run the command"
                                + " there")
                        .formatted(other.name());
            }
        }
        return null;
    }

    private @Nullable String whyOthersSuffice(EtcdMember own, List<EtcdMember> voters) {
        EtcdMemberStatus ours = statusOf(own);
        List<EtcdMember> alive = new ArrayList<>();
        for (EtcdMember voter : voters) {
            EtcdMemberStatus theirs = voter.equals(own) ? null : statusOf(voter);
            if (theirs != null) {
                alive.add(voter);
                if (ours != null && theirs.raftIndex() > ours.raftIndex()) {
                    return status.nameOf(voter)
                            + " is also running and has newer etcd data than this node; run the"
                            + " command there";
                }
            }
        }
        if (isHeldBack() || alive.size() + 1 <= voters.size() / 2) {
            return null;
        }
        return alive.isEmpty()
                ? "this node has the only vote in etcd, so etcd recovers as soon as its member"
                        + " has started; tamada doctor shows why it does not start"
                : names(alive)
                        + " and this node form a majority, so etcd recovers automatically as"
                        + " soon as they can reach each other";
    }

    /// Returns whether the local member does not start without the operator's command.
    private boolean isHeldBack() {
        MembershipRule rule = status.last() == null ? null : status.last().rule();
        return rule == MembershipRule.AWAITS_LEARNER || rule == MembershipRule.SUPERSEDED;
    }

    private @Nullable EtcdMemberStatus statusOf(EtcdMember member) {
        boolean isRunning =
                met.stream().anyMatch(other -> other.id().value().equals(member.name()));
        return !member.clientUrls().isEmpty()
                        && cluster.status(
                                        member.clientUrls().getFirst(),
                                        isRunning ? RUNNING_NODE_TIMEOUT : STATUS_TIMEOUT)
                                instanceof EtcdResult.Done<EtcdMemberStatus>(var answer)
                ? answer
                : null;
    }

    private String names(List<EtcdMember> members) {
        return String.join(", ", members.stream().map(status::nameOf).toList());
    }
}
