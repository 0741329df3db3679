package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the node's process tells the membership loop about this node, asked at every turn.
///
/// @param address the host is what is configured, or the best guess; see `hostGiven`.
/// @param lasting what an address of this machine is called by all who use it; null when nothing.
/// @param hostGiven whether the operator has named the host; otherwise the node takes the one at
///     which it has met itself.
/// @param wantsVote whether the node is to run an etcd member.
/// @param leaves whether it goes for good, by the operator's word.
/// @param systemIdentifier of its PostgreSQL data; null when it has none.
/// @param primary who leads the PostgreSQL cluster, as far as is known.
/// @param primaryIsPinned whether that member's lock is pinned, so that nothing fences it.
/// @param synchronous the standbys that commits wait for.
/// @param synchronousPeers the other members of the `sync` key as this node last recorded it on
///     disk, including the primary; empty if that key lists no standby.
/// @param site null if the node has none.
/// @param witness whether the node runs no PostgreSQL.
/// @param temporary whether the node leaves the cluster when it is stopped.
public record ThisNode(
        NodeId id,
        MemberName name,
        NodeAddress address,
        @Nullable StableHostName lasting,
        boolean hostGiven,
        boolean wantsVote,
        boolean leaves,
        @Nullable String systemIdentifier,
        @Nullable MemberName primary,
        boolean primaryIsPinned,
        List<MemberName> synchronous,
        List<String> synchronousPeers,
        @Nullable String site,
        boolean witness,
        boolean temporary) {

    public ThisNode {
        synchronous = List.copyOf(synchronous);
        synchronousPeers = List.copyOf(synchronousPeers);
    }

    public ThisNode withoutVote() {
        return new ThisNode(
                id,
                name,
                address,
                lasting,
                hostGiven,
                /* wantsVote= */ false,
                leaves,
                systemIdentifier,
                primary,
                primaryIsPinned,
                synchronous,
                synchronousPeers,
                site,
                witness,
                temporary);
    }
}
