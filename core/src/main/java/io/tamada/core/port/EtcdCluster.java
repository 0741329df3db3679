package io.tamada.core.port;

import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import java.time.Duration;
import java.util.List;

/// The membership of the etcd cluster itself. Every call returns within its timeout and is sent
/// once; after `Unknown` the list is read again before anything else.
public interface EtcdCluster {

    /// The members, read linearizably.
    EtcdResult<Members> members(Duration timeout);

    /// What the member at one client URL says of itself; asked of that member and no other.
    EtcdResult<EtcdMemberStatus> status(String clientUrl, Duration timeout);

    /// Adds a learner: it receives everything and has no vote yet.
    EtcdResult<Members> addLearner(String peerUrl, Duration timeout);

    /// Gives a learner its vote; refused by etcd while it lags.
    EtcdResult<Members> promote(long memberId, Duration timeout);

    EtcdResult<Members> remove(long memberId, Duration timeout);

    EtcdResult<Members> changePeerUrls(long memberId, List<String> peerUrls, Duration timeout);

    /// Asks the leader, whose client URL this is, to hand over to another voter.
    EtcdResult<Void> moveLeader(String leaderClientUrl, long toMemberId, Duration timeout);

    /// @param clusterId of the cluster that has answered.
    /// @param raftTerm the term of the member that has answered.
    record Members(long clusterId, List<EtcdMember> members, long raftTerm) {
        public Members {
            members = List.copyOf(members);
        }

        /// Creates the response of a cluster that has just been founded.
        public Members(long clusterId, List<EtcdMember> members) {
            this(clusterId, members, 1);
        }

        /// See [EtcdGenerations].
        public long generation() {
            return EtcdGenerations.ofRaftTerm(raftTerm);
        }

        /// How many have a vote.
        public int voters() {
            return (int) members.stream().filter(member -> !member.learner()).count();
        }
    }

    /// @param leaderId zero when the member knows of none.
    /// @param databaseBytes size of its database on disk.
    /// @param usedBytes how much of that holds something.
    /// @param revision of the store when the member answered.
    /// @param alarms such as `NOSPACE`, and other errors, in etcd's words.
    record EtcdMemberStatus(
            long clusterId,
            long memberId,
            long leaderId,
            long raftIndex,
            boolean learner,
            long databaseBytes,
            long usedBytes,
            long revision,
            String version,
            List<String> alarms) {
        public EtcdMemberStatus {
            alarms = List.copyOf(alarms);
        }
    }

    sealed interface EtcdResult<T> {
        record Done<T>(T value) implements EtcdResult<T> {}

        /// etcd has said no, and nothing has changed.
        record Refused<T>(String reason) implements EtcdResult<T> {}

        /// No answer, or one that does not tell whether anything has changed.
        record Unknown<T>(String reason) implements EtcdResult<T> {}
    }
}
