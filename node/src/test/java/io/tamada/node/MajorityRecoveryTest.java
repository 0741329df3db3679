package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.NodeFiles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MajorityRecoveryTest {

    private static final NodeId SELF = new NodeId("1".repeat(32));
    private static final EtcdMember OWN = member(1, false);
    private static final List<EtcdMember> BEFORE =
            List.of(OWN, member(2, false), member(3, false), member(4, true));

    private static EtcdMember member(int id, boolean learner) {
        return new EtcdMember(
                id, Integer.toString(id).repeat(32), List.of("p" + id), List.of("c" + id), learner);
    }

    /// One whose majority is lost until a member stands alone.
    private static final class Etcd implements EtcdCluster {
        private final List<EtcdMember> members = new ArrayList<>(BEFORE);
        private boolean answers;

        /// What `--force-new-cluster` does when a learner stands in the last snapshot.
        private boolean standAlone(boolean learner) {
            assertThat(learner).isFalse();
            members.removeIf(member -> !member.learner() && !member.equals(OWN));
            answers = true;
            return true;
        }

        @Override
        public EtcdResult<Members> members(Duration timeout) {
            return answers
                    ? new EtcdResult.Done<>(new Members(7, members))
                    : new EtcdResult.Unknown<>("no leader");
        }

        @Override
        public EtcdResult<Members> remove(long memberId, Duration timeout) {
            members.removeIf(member -> member.id() == memberId);
            return members(timeout);
        }

        @Override
        public EtcdResult<EtcdMemberStatus> status(String clientUrl, Duration timeout) {
            return new EtcdResult.Unknown<>("no answer");
        }

        @Override
        public EtcdResult<Members> addLearner(String peerUrl, Duration timeout) {
            throw new AssertionError("nobody is added");
        }

        @Override
        public EtcdResult<Members> promote(long memberId, Duration timeout) {
            throw new AssertionError("nobody is promoted");
        }

        @Override
        public EtcdResult<Members> changePeerUrls(
                long memberId, List<String> peerUrls, Duration timeout) {
            throw new AssertionError("nobody moves");
        }

        @Override
        public EtcdResult<Void> moveLeader(
                String leaderClientUrl, long toMemberId, Duration timeout) {
            throw new AssertionError("there is nobody to lead");
        }
    }

    private static final class Files implements NodeFiles {
        @Override
        public StoredCluster read() {
            return new StoredCluster.Known(new KnownCluster(7, OWN.id(), BEFORE, List.of(), null));
        }

        @Override
        public boolean write(KnownCluster known) {
            throw new AssertionError("nothing is written");
        }
    }

    @Test
    void aLearnerThatOutlivesTheOthersInTheSnapshotHasToJoinAnewToo() throws Exception {
        Etcd etcd = new Etcd();
        OperatorRequest.OperatorResponse answer =
                new MajorityRecovery(
                                etcd,
                                etcd::standAlone,
                                new Files(),
                                SELF,
                                member -> "db" + member.id())
                        .standAlone(false);
        assertThat(answer.done()).as(answer.message()).isTrue();
        assertThat(etcd.members).containsExactly(OWN);
    }
}
