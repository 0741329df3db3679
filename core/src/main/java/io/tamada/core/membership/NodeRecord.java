package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node has written of itself into etcd, below the cluster's prefix. It is not on a lease:
/// a node that is silent is still a node.
///
/// @param wantsVote whether it runs, or would run, an etcd member.
/// @param leaves whether it goes for good, by the operator's word.
/// @param unreachable the nodes that it cannot reach on any of their ports, since when by its own
///     wall clock; the evidence for removing one comes from a majority of such records. A node that
///     names itself has lost its etcd member's data, and asks for a new member.
/// @param writtenAtEpochMillis when it was last written, by its own wall clock; a node writes it
///     again at least every {@link #FRESH_SECONDS}.
/// @param site null if the node has none.
/// @param witness whether the node runs no PostgreSQL.
/// @param temporary whether the node leaves the cluster when it is stopped.
public record NodeRecord(
        NodeId id,
        MemberName name,
        NodeAddress address,
        boolean wantsVote,
        boolean leaves,
        List<Unreachable> unreachable,
        long writtenAtEpochMillis,
        @Nullable String site,
        boolean witness,
        boolean temporary) {

    /// How often a node that lives writes its record at least.
    public static final int FRESH_SECONDS = 20;

    public NodeRecord {
        unreachable = List.copyOf(unreachable);
    }

    /// Creates the record of a permanent database node without a site.
    public NodeRecord(
            NodeId id,
            MemberName name,
            NodeAddress address,
            boolean wantsVote,
            boolean leaves,
            List<Unreachable> unreachable,
            long writtenAtEpochMillis) {
        this(
                id,
                name,
                address,
                wantsVote,
                leaves,
                unreachable,
                writtenAtEpochMillis,
                null,
                false,
                false);
    }

    public boolean isVoterIn(List<EtcdMember> members) {
        return members.stream().anyMatch(it -> !it.learner() && it.name().equals(id.value()));
    }

    /// Whether the node is to have no etcd member, because [TemporaryVotes] does not need its vote.
    public boolean yieldsVote() {
        return temporary && !wantsVote;
    }

    /// Whether its etcd member's data are lost: the member has to be removed and added again.
    public boolean hasLostItsMember() {
        return unreachable.stream().anyMatch(other -> other.id().equals(id));
    }

    /// The same record, of a node that leaves the cluster permanently.
    public NodeRecord leaving() {
        return new NodeRecord(
                id,
                name,
                address,
                wantsVote,
                /* leaves= */ true,
                unreachable,
                writtenAtEpochMillis,
                site,
                witness,
                temporary);
    }

    /// Whether another node has the same name and has written its record more recently.
    public boolean isReplacedIn(List<NodeRecord> records) {
        return records.stream()
                .anyMatch(other ->
                        other.name.equals(name)
                                && !other.leaves
                                && !other.id.equals(id)
                                && (leaves || other.writtenAtEpochMillis > writtenAtEpochMillis));
    }

    /// Whether only the time of writing differs.
    public boolean hasSameContent(NodeRecord other) {
        return new NodeRecord(
                        id,
                        name,
                        address,
                        wantsVote,
                        leaves,
                        unreachable,
                        other.writtenAtEpochMillis,
                        site,
                        witness,
                        temporary)
                .equals(other);
    }

    public record Unreachable(NodeId id, long sinceEpochMillis) {}
}
