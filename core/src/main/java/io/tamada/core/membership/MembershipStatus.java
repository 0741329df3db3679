package io.tamada.core.membership;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the membership loop knows after a turn: for `/cluster`, metrics, `tamada node list`, and
/// for whoever connects to etcd.
///
/// @param address ours, as others reach us.
/// @param clientUrls where etcd answers clients, voters first; empty while no cluster is known.
/// @param members as etcd last listed them.
/// @param nodes every node's own record, as last read.
/// @param last what this turn has decided; null before the first one.
public record MembershipStatus(
        @Nullable NodeAddress address,
        long clusterId,
        List<String> clientUrls,
        List<EtcdMember> members,
        List<NodeRecord> nodes,
        @Nullable MembershipStep last) {

    public static final MembershipStatus NOTHING =
            new MembershipStatus(null, 0, List.of(), List.of(), List.of(), null);

    public MembershipStatus {
        clientUrls = List.copyOf(clientUrls);
        members = List.copyOf(members);
        nodes = List.copyOf(nodes);
    }

    /// The name of the node that runs an etcd member, or the member's address if that is not known.
    public String nameOf(EtcdMember member) {
        return nodes.stream()
                .filter(node -> node.id().value().equals(member.name()))
                .map(node -> node.name().value())
                .findFirst()
                .orElse("the etcd member at " + String.join(", ", member.peerUrls()));
    }

    /// Returns whether etcd has any node besides the given one on record.
    public Neighbors neighborsOf(NodeId self) {
        if (members.stream().anyMatch(it -> !it.name().equals(self.value()))
                || nodes.stream().anyMatch(it -> !it.id().equals(self))) {
            return Neighbors.SOME;
        }
        return members.isEmpty() || nodes.isEmpty() ? Neighbors.UNKNOWN : Neighbors.NONE;
    }
}
