package io.tamada.core.membership;

import io.tamada.core.member.MemberName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What whoever has the turn knows when it decides. All ages are counted on its own monotonic
/// clock, from what it has itself seen.
///
/// @param primary who leads the PostgreSQL cluster, as far as is known.
/// @param synchronous the standbys that commits wait for.
/// @param sinceRemoval how long ago this node has last seen a voter go.
/// @param sinceLeaderMoved how long ago this node has last asked etcd's leader to move.
public record MembershipFacts(
        MembershipSettings settings,
        NodeId self,
        List<ObservedMember> members,
        List<ObservedNode> nodes,
        @Nullable MemberName primary,
        List<MemberName> synchronous,
        Duration sinceRemoval,
        Duration sinceLeaderMoved) {

    public MembershipFacts {
        members = List.copyOf(members);
        nodes = List.copyOf(nodes);
        synchronous = List.copyOf(synchronous);
    }

    /// @param answers whether this very member answers at its client URL and knows a leader.
    /// @param leads whether it is etcd's leader.
    /// @param raftIndex zero when it does not answer.
    /// @param knownFor how long it has been in the list; for a learner that does not answer, at
    ///     most since it last did, or since its node has returned.
    public record ObservedMember(
            EtcdMember member, boolean answers, boolean leads, long raftIndex, Duration knownFor) {}

    /// @param staleFor since when its record has not been written.
    public record ObservedNode(NodeRecord record, Duration staleFor, Absence absence) {

        /// Whether the node lives, by its own word.
        public boolean isFresh() {
            return staleFor.compareTo(FRESH) < 0;
        }

        /// Whether it has just said so: after a silence of etcd the records of the dead look as
        /// fresh as those of the living.
        boolean isHeard() {
            return staleFor.compareTo(HEARD) < 0;
        }
    }

    /// Three writings of the record may be lost.
    static final Duration FRESH = Duration.ofSeconds(3L * NodeRecord.FRESH_SECONDS);

    /// No writing of the record may be lost.
    static final Duration HEARD = Duration.ofSeconds(NodeRecord.FRESH_SECONDS + 5L);

    /// What speaks for a node being gone.
    ///
    /// @param sources in whose good answers it has been missing for long enough, again and again.
    /// @param accusers the voters who cannot reach it on any port now.
    /// @param unreachableFor since when a majority of the voters has not reached it.
    public record Absence(List<String> sources, List<NodeId> accusers, Duration unreachableFor) {

        public static final Absence NONE = new Absence(List.of(), List.of(), Duration.ZERO);

        public Absence {
            sources = List.copyOf(sources);
            accusers = List.copyOf(accusers);
        }
    }
}
