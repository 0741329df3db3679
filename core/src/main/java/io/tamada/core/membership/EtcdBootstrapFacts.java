package io.tamada.core.membership;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node knows when it decides on its own way into etcd.
///
/// @param leavePublished whether the others can read that this node leaves.
/// @param address where the others reach this node; null while it has neither been told nor met
///     itself there.
/// @param disk what lies in etcd's directory.
/// @param trace what the node remembers.
/// @param known the memory itself; null unless it could be read.
/// @param met the other nodes that have answered a greeting of late.
/// @param listed how many places the sources of locations have named; zero when none has said
///     anything that can be believed.
/// @param stable whether the set of nodes met has been the same for a while.
/// @param clusterId the cluster that has answered last; zero when none has.
/// @param members of that cluster, as just read by a majority of it; null when it does not answer.
/// @param missing how many times in a row our member has not been among them.
public record EtcdBootstrapFacts(
        MembershipSettings settings,
        ThisNode me,
        boolean leavePublished,
        @Nullable NodeAddress address,
        DiskState disk,
        ClusterTrace trace,
        @Nullable KnownCluster known,
        List<Handshake> met,
        int listed,
        boolean stable,
        long clusterId,
        @Nullable List<EtcdMember> members,
        int missing) {

    public EtcdBootstrapFacts {
        met = List.copyOf(met);
        members = members == null ? null : List.copyOf(members);
    }

    public enum DiskState {
        EMPTY,
        DATA,
        UNUSABLE
    }

    public enum ClusterTrace {
        /// Nothing, or only the choice of a founder.
        NONE,
        /// A node of a cluster has responded since this agent was started.
        SEEN,
        CLUSTER,
        UNREADABLE
    }
}
