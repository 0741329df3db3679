package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.port.EtcdCluster.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MajorityRecoveryTest {

    private static final EtcdMember OWN = member(1, false);

    private static EtcdMember member(int id, boolean learner) {
        return new EtcdMember(
                id, Integer.toString(id).repeat(32), List.of("p" + id), List.of("c" + id), learner);
    }

    /// What `--force-new-cluster` leaves when a learner stands in the last snapshot.
    private static final class Etcd implements EtcdCluster {
        private final List<EtcdMember> members = new ArrayList<>(List.of(OWN, member(4, true)));

        @Override
        public EtcdResult<Members> members(Duration timeout) {
            return new EtcdResult.Done<>(new Members(7, members));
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

    @Test
    void aLearnerThatOutlivesTheOthersInTheSnapshotHasToJoinAnewToo() {
        Etcd etcd = new Etcd();

        assertThat(LocalEtcdRecovery.membersIfAlone(etcd)).isNull();
        assertThat(LocalEtcdRecovery.membersIfAlone(etcd)).isEqualTo(new Members(7, List.of(OWN)));
    }

    private static String report(SyncState sync, String... remaining) {
        ClusterConfig config =
                ClusterConfig.DEFAULTS.withSynchronous(
                        ClusterConfig.SyncSettings.OFF.withMode(SynchronousMode.QUORUM));
        return MajorityRecovery.report(
                ClusterView.EMPTY.withConfig(config).withSync(sync),
                Stream.of(remaining).map(MemberName::new).toList());
    }

    @Test
    void theReportSaysWhatToRunIfTheSyncKeyAllowsNoElection() {
        SyncState oneOfTwo = new SyncState("n1", List.of("n2", "n3"), 1);

        assertThat(report(oneOfTwo, "n2"))
                .contains("No leader will be elected: n2 cannot", "tamada failover --candidate n2");
        assertThat(report(new SyncState("n1", List.of(), 0), "n2"))
                .contains("No leader will be elected", "not a synchronous standby");
        assertThat(report(oneOfTwo)).contains("Start such a node").doesNotContain("--candidate");
        assertThat(report(oneOfTwo, "n2", "n3")).contains("A leader is elected");
        assertThat(report(oneOfTwo, "n1")).contains("A leader is elected");
        assertThat(report(new SyncState("n1", List.of("n2"), 0), "n2"))
                .contains("A leader is elected");
    }
}
