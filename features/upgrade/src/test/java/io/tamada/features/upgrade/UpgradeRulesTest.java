package io.tamada.features.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SystemIdentifier;
import io.tamada.core.cluster.VersionChange;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.wal.Lsn;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.operations.model.PlanResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpgradeRulesTest {

    private static final MemberName DB1 = new MemberName("db1");
    private static final UpgradeRequest REQUEST = new UpgradeRequest(18);
    private static final VersionChange UNCONFIRMED =
            new VersionChange(
                    new SystemIdentifier("7450000000000000002"),
                    17,
                    DB1,
                    new SystemIdentifier("7450000000000000001"),
                    15,
                    Lsn.ZERO,
                    DB1,
                    0);

    private static ClusterView cluster(String config) {
        Member primary =
                Member.at(DB1, "https://db1")
                        .withIdentity("a")
                        .withRole(MemberRole.PRIMARY)
                        .withState(MemberState.RUNNING);
        return ClusterView.EMPTY
                .withLeader(new LeaderKey(DB1, 1, 1, 1))
                .withMembers(List.of(primary))
                .withConfig(ClusterConfigCodec.decode(Bytes.utf8(config), _ -> {}));
    }

    @Test
    void anIndependentClusterCanBeUpgradedAndRolledBack() {
        ClusterView view = cluster("{}");

        assertThat(InPlaceUpgradeOperation.plan(REQUEST, view))
                .isInstanceOf(PlanResult.Planned.class);
        assertThat(UpgradeRollbackOperation.plan(view.withVersionChange(UNCONFIRMED)))
                .isInstanceOf(PlanResult.Planned.class);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"slots":{"tamada_follower_a_1":{"type":"physical"}}} | while it has followers | true
                    {"standby_cluster":{"host":"db9","primary_slot_name":"tamada_follower_a_1"}} | tamada cluster unfollow | false
                    {"tamada":{"changeover":{"target":"next"}}} | takes part in a changeover | true
                    """)
    void aClusterThatIsTiedToAnotherOneKeepsItsVersion(
            String config, String reason, boolean canBeChecked) {
        ClusterView view = cluster(config);

        assertThat(
                        List.of(
                                InPlaceUpgradeOperation.plan(REQUEST, view),
                                UpgradeRollbackOperation.plan(view.withVersionChange(UNCONFIRMED))))
                .hasOnlyElementsOfType(PlanResult.NotPossible.class)
                .allSatisfy(plan -> assertThat(plan).asString().contains(reason));
        assertThat(UpgradeCheckOperation.plan(REQUEST, view) instanceof PlanResult.Planned)
                .isEqualTo(canBeChecked);
    }
}
