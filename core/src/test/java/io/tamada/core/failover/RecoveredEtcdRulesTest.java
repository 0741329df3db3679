package io.tamada.core.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecoveredEtcdRulesTest {

    private static final MemberName PRIMARY = new MemberName("n1");
    private static final MemberName STANDBY = new MemberName("n2");
    private static final SyncState BOTH = new SyncState("n1", List.of("n2"), 0);
    private static final SyncState ALONE = SyncState.leaderOnly(PRIMARY);

    private static ClusterRecord record(@Nullable SyncState sync) {
        return new ClusterRecord(
                null,
                new TreeMap<>(),
                PRIMARY,
                null,
                new Timeline(3),
                1,
                null,
                new ClusterRecord.RecordedFailsafe(false, Duration.ZERO),
                new ClusterRecord.LastLeaderState(Lsn.ZERO, sync));
    }

    private static String warning(MemberName self, @Nullable ClusterRecord record) {
        return PromotionRule.decide(RecoveredEtcdRules.facts(self, record)).warning();
    }

    @Test
    void theWarningFitsTheLastRoleOfTheNode() {
        assertThat(warning(PRIMARY, record(BOTH))).contains("another node may have been promoted");
        assertThat(warning(STANDBY, record(BOTH))).contains("without its synchronous standbys");
        assertThat(warning(STANDBY, record(ALONE))).contains("n2 was not a synchronous standby");
        assertThat(warning(STANDBY, record(null))).contains("replication is asynchronous");
        assertThat(warning(STANDBY, null)).contains("the lost nodes may have commits");
    }

    @Test
    void thePrimaryAndItsSynchronousStandbyAreEachOthersPeers() {
        assertThat(RecoveredEtcdRules.synchronousPeers(PRIMARY, record(BOTH)))
                .containsExactly("n2");
        assertThat(RecoveredEtcdRules.synchronousPeers(STANDBY, record(BOTH)))
                .containsExactly("n1");
        assertThat(RecoveredEtcdRules.synchronousPeers(STANDBY, record(ALONE))).isEmpty();
        assertThat(RecoveredEtcdRules.synchronousPeers(PRIMARY, record(null))).isEmpty();
    }

    private static int claim(ClusterView view, long memberId) {
        List<EtcdMember> members =
                List.of(
                        new EtcdMember(1, "a", List.of(), List.of(), false),
                        new EtcdMember(2, "b", List.of(), List.of(), true));
        return RecoveredEtcdRules.timelineToClaim(
                        view, record(null), new KnownCluster(7, memberId, members, List.of(), null))
                .id();
    }

    @Test
    void eachMemberSkipsOtherTimelinesBeyondTheNewestKnownOne() {
        assertThat(claim(ClusterView.EMPTY, 2)).isEqualTo(28);
        assertThat(claim(ClusterView.EMPTY, 1)).isEqualTo(53);
        assertThat(claim(ClusterView.EMPTY.withClaimedTimeline(new Timeline(40)), 2)).isEqualTo(65);
    }

    @Test
    void onlyThePrimaryWithTheOnlyVoteOfTwoNodesGivesUpItsStandby() {
        EtcdMember voter = new EtcdMember(1, "a", List.of(), List.of(), false);
        EtcdMember learner = new EtcdMember(2, "b", List.of(), List.of(), true);
        EtcdMember third = new EtcdMember(3, "c", List.of(), List.of(), true);
        ClusterView view = ClusterView.EMPTY.withSync(BOTH);

        assertThat(RecoveredEtcdRules.syncAfter(PRIMARY, view, known(1, voter, learner)))
                .isEqualTo(ALONE);
        assertThat(RecoveredEtcdRules.syncAfter(PRIMARY, view, known(2, voter, learner))).isNull();
        assertThat(RecoveredEtcdRules.syncAfter(STANDBY, view, known(1, voter, learner))).isNull();
        assertThat(RecoveredEtcdRules.syncAfter(PRIMARY, view, known(1, voter, learner, third)))
                .isNull();
    }

    private static KnownCluster known(long self, EtcdMember... members) {
        return new KnownCluster(7, self, List.of(members), List.of(), null);
    }
}
