package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node says of itself to another one that has the cluster's secret.
///
/// @param etcdClusterId of the etcd cluster that the node belongs to or has belonged to; zero when
///     it has never been in any.
/// @param systemIdentifier of its PostgreSQL data; null when it has none.
/// @param sees the nodes that it has greeted successfully of late, itself among them, sorted; what
///     founders agree on.
/// @param founder whom it has chosen to found the cluster; null while it has not. It takes the
///     choice back only when the chosen one has itself chosen another.
/// @param wantsVote whether it may have a member of etcd, and so found one.
/// @param generations what it knows about recoveries of etcd; null from an earlier release.
/// @param etcdFreeBytes the free space on the disk of its etcd; null if it is unknown.
public record Handshake(
        NodeId id,
        MemberName name,
        NodeAddress address,
        long etcdClusterId,
        @Nullable String systemIdentifier,
        List<NodeId> sees,
        @Nullable NodeId founder,
        boolean wantsVote,
        @Nullable EtcdGenerations generations,
        @Nullable Long etcdFreeBytes) {

    public Handshake {
        sees = List.copyOf(sees);
    }

    /// Creates the handshake of an earlier release, which reports no generations.
    public Handshake(
            NodeId id,
            MemberName name,
            NodeAddress address,
            long etcdClusterId,
            @Nullable String systemIdentifier,
            List<NodeId> sees,
            @Nullable NodeId founder,
            boolean wantsVote) {
        this(
                id,
                name,
                address,
                etcdClusterId,
                systemIdentifier,
                sees,
                founder,
                wantsVote,
                null,
                null);
    }

    /// Whether the node has no trace of any earlier life.
    public boolean isNovel() {
        return etcdClusterId == 0 && systemIdentifier == null;
    }

    /// The same greeting, from the host where the node was reached.
    public Handshake at(String host) {
        return copy(address.at(host), etcdFreeBytes);
    }

    public Handshake withEtcdFreeBytes(@Nullable Long bytes) {
        return copy(address, bytes);
    }

    private Handshake copy(NodeAddress place, @Nullable Long freeBytes) {
        return new Handshake(
                id,
                name,
                place,
                etcdClusterId,
                systemIdentifier,
                sees,
                founder,
                wantsVote,
                generations,
                freeBytes);
    }
}
