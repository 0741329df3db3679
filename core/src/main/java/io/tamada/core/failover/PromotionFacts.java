package io.tamada.core.failover;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.util.List;
import java.util.function.Function;

/// What is known about a server that is to become a primary. Each record is one way to a promotion.
public sealed interface PromotionFacts {

    /// The end of a server's WAL.
    record WalPoint(Timeline timeline, Lsn position) {

        public static WalPoint of(ServerStatus status) {
            return new WalPoint(status.timeline(), status.position());
        }
    }

    /// A standby replaces the leader of its own cluster, whose lease has ended.
    ///
    /// @param peers the responses of the other members to the latest status query.
    record Election(
            MemberName candidate,
            WalPoint own,
            ClusterConfig config,
            ClusterView view,
            List<PeerReport> peers)
            implements PromotionFacts {}

    /// An operator names the next leader. Unlike in an election, the last one may still be running.
    ///
    /// @param reports the responses of all members, including the candidate.
    record ManualFailover(
            MemberName candidate, ClusterConfig config, ClusterView view, List<PeerReport> reports)
            implements PromotionFacts {

        /// Queries the members, unless the leader lock is held: their positions prove nothing then.
        public static ManualFailover gather(
                MemberName candidate,
                ClusterConfig config,
                ClusterView view,
                Function<List<Member>, List<PeerReport>> query) {
            return new ManualFailover(
                    candidate,
                    config,
                    view,
                    view.leader() == null ? query.apply(view.members()) : List.of());
        }
    }

    /// A standby deposes the leader by fast failover.
    record Takeover(SyncState sync, TakeoverPledge candidate, List<TakeoverPledge> pledges)
            implements PromotionFacts {}

    /// A minority of etcd continues alone. Its keys may be as old as the data of its standbys.
    ///
    /// @param node the node whose copy of etcd is used.
    record RecoveredEtcd(String node, LastRole role) implements PromotionFacts {

        /// The role of the node when it last reached etcd.
        public enum LastRole {
            PRIMARY,
            SYNCHRONOUS_STANDBY,
            /// Replication was synchronous, but commits did not wait for this node.
            NOT_SYNCHRONOUS,
            IN_ASYNCHRONOUS_CLUSTER,
            UNKNOWN
        }
    }

    /// A standby cluster stops following its source.
    ///
    /// @param sourceName names the source in a sentence, such as "the region east".
    /// @param own how far the leader of the standby cluster has come.
    record StandbyCluster(String sourceName, Source source, WalPoint own)
            implements PromotionFacts {}

    /// The state of the cluster that a standby cluster follows.
    sealed interface Source {

        /// It has stopped its primary at this position, and cannot start another by itself.
        record Stopped(WalPoint end) implements Source {}

        /// It had written this far when the promotion was requested, and continues to accept
        /// writes.
        record Writable(WalPoint written) implements Source {}

        /// Nothing is known about the end of its WAL.
        ///
        /// @param state continues a sentence that begins with the source, such as "is unreachable".
        record Unknown(String state) implements Source {}
    }
}
