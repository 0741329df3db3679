package io.tamada.rest.document;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.MembershipStatus;
import io.tamada.core.membership.MembershipStep;
import io.tamada.core.membership.NodeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The nodes that share the managed etcd, as this node sees them.
///
/// @param rule this node's latest decision about the membership.
/// @param address the address of this node.
/// @param etcdCluster the ID of the etcd cluster, in hexadecimal.
public record MembershipDocument(
        @Nullable MembershipRuleStatus rule,
        @Nullable String address,
        @Nullable String etcdCluster,
        List<MembershipNode> nodes) {

    /// A decision about the membership, and the facts on which it is based.
    ///
    /// @param code the rule code.
    /// @param sentence the message of the rule.
    /// @param because the facts that made the rule apply.
    public record MembershipRuleStatus(
            String code, String sentence, String because, List<String> evidence) {}

    /// A node with managed etcd.
    ///
    /// @param etcd the node's role in etcd: `voter`, `learner` or `client`.
    /// @param witness true if the node runs no PostgreSQL.
    /// @param leaves whether the node is leaving the cluster.
    /// @param cannotReach the number of other nodes that this node cannot reach.
    public record MembershipNode(
            String id,
            String name,
            String host,
            @Nullable String site,
            String etcd,
            @Nullable Boolean witness,
            boolean leaves,
            long cannotReach) {}

    public static MembershipDocument of(MembershipStatus status) {
        MembershipStep last = status.last();
        return new MembershipDocument(
                last == null
                        ? null
                        : new MembershipRuleStatus(
                                last.rule().code(),
                                last.rule().message(),
                                last.description(),
                                last.evidence()),
                status.address() == null ? null : status.address().host(),
                status.clusterId() == 0 ? null : Long.toHexString(status.clusterId()),
                status.nodes().stream()
                        .filter(node -> !node.isReplacedIn(status.nodes()))
                        .map(node -> node(status, node))
                        .toList());
    }

    private static MembershipNode node(MembershipStatus status, NodeRecord node) {
        return new MembershipNode(
                node.id().value(),
                node.name().value(),
                node.address().host(),
                node.site(),
                etcdRole(status, node),
                Fields.trueOrAbsent(node.witness()),
                node.leaves(),
                unreachable(status, node));
    }

    /// A record may still name a node that has left the cluster since.
    private static long unreachable(MembershipStatus status, NodeRecord node) {
        return node.unreachable().stream()
                .filter(lost -> status.nodes().stream().anyMatch(o -> o.id().equals(lost.id())))
                .count();
    }

    private static String etcdRole(MembershipStatus status, NodeRecord node) {
        for (EtcdMember member : status.members()) {
            if (member.name().equals(node.id().value())) {
                return member.learner() ? "learner" : "voter";
            }
        }
        return "client";
    }
}
