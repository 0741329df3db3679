package io.tamada.core.membership;

import io.tamada.core.membership.MembershipFacts.ObservedNode;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// Decides whether a temporary node requests a vote. Such a node loses its etcd data when it stops.
/// If the whole cluster stops with it, nobody can remove its member, and the cluster returns with a
/// vote that never responds. It therefore votes only where the cluster would have too few votes.
public final class TemporaryVotes {

    /// A node that has just started assumes that every record is stale already.
    private static final Duration MIN_SILENCE = MembershipFacts.FRESH.multipliedBy(2);

    private TemporaryVotes() {}

    /// Returns whether fewer than three nodes that can vote take precedence over this one.
    ///
    /// @param removalDelay a silent voter keeps its vote for this long, so it counts until then.
    public static boolean isNeeded(
            NodeId self,
            List<ObservedNode> nodes,
            List<EtcdMember> members,
            Duration removalDelay) {
        List<NodeRecord> records = nodes.stream().map(ObservedNode::record).toList();
        return nodes.stream()
                        .filter(it -> isPresent(it, members, removalDelay))
                        .map(ObservedNode::record)
                        .filter(it -> it.wantsVote() && !it.leaves() && !it.isReplacedIn(records))
                        .filter(it -> !it.id().equals(self))
                        .filter(it -> !it.temporary() || precedes(it.id(), self, members))
                        .count()
                < MembershipSettings.MIN_VOTERS;
    }

    private static boolean isPresent(
            ObservedNode node, List<EtcdMember> members, Duration removalDelay) {
        return node.staleFor().compareTo(MIN_SILENCE) < 0
                || (node.record().isVoterIn(members)
                        && node.staleFor().compareTo(removalDelay) < 0);
    }

    /// Temporary nodes that have a member come first, so that no vote moves needlessly.
    private static boolean precedes(NodeId other, NodeId self, List<EtcdMember> members) {
        return Comparator.comparing((NodeId id) ->
                        members.stream().noneMatch(it -> it.name().equals(id.value())))
                        .thenComparing(Comparator.naturalOrder())
                        .compare(other, self)
                < 0;
    }
}
