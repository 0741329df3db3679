package io.tamada.core.membership;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node keeps of its cluster on its own volume: where to knock while no location is to be
/// had, and who may prove that its etcd data are no longer wanted.
///
/// @param clusterId of the etcd cluster; zero while it has only chosen a founder.
/// @param memberId of the node's own etcd member; zero when it has none.
/// @param members as etcd last listed them.
/// @param nodes the nodes last known, this one included.
/// @param founder whom this node has chosen to found the cluster; a choice that binds it.
/// @param generations what this node knows about recoveries of the etcd cluster.
public record KnownCluster(
        long clusterId,
        long memberId,
        List<EtcdMember> members,
        List<KnownNode> nodes,
        @Nullable NodeId founder,
        EtcdGenerations generations) {

    public KnownCluster {
        members = List.copyOf(members);
        nodes = List.copyOf(nodes);
    }

    /// Creates the record of a cluster that was never recovered.
    public KnownCluster(
            long clusterId,
            long memberId,
            List<EtcdMember> members,
            List<KnownNode> nodes,
            @Nullable NodeId founder) {
        this(clusterId, memberId, members, nodes, founder, EtcdGenerations.NONE);
    }

    public KnownCluster withGenerations(EtcdGenerations next) {
        return new KnownCluster(clusterId, memberId, members, nodes, founder, next);
    }

    /// Whether this node is the only one on record, and has the only etcd member.
    public boolean hasOnly(NodeId node) {
        return nodes.size() == 1
                && nodes.getFirst().id().equals(node)
                && members.stream().allMatch(member -> member.name().equals(node.value()));
    }

    /// Returns null if the node has no etcd member that has been started.
    public @Nullable EtcdMember memberOf(NodeId node) {
        return members.stream()
                .filter(member -> member.name().equals(node.value()))
                .findFirst()
                .orElse(null);
    }

    public record KnownNode(NodeId id, NodeAddress address) {}
}
