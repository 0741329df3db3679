package io.tamada.features.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.cluster.LeaderKey;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.EtcdMembership;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.membership.NodeRecord;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.features.api.ClusterScene;
import io.tamada.platform.dependency.ClusterResource;
import io.tamada.platform.dependency.Dependencies;
import io.tamada.platform.dependency.Dependency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodRulesTest {

    private static final PodStatus ROUTING = new PodStatus(true, "", false, 1, 2);
    private static final Map<MemberName, PodStatus> OTHERS =
            Map.of(pod(0), ROUTING, pod(1), ROUTING);

    private static final Dependencies NONE = new Dependencies(List.of());

    private static MemberName pod(int ordinal) {
        return new MemberName("db-7-" + ordinal);
    }

    /// Pod 0 is the primary, and pod 1 the synchronous standby.
    private static ClusterView view(int pods) {
        List<Member> members =
                new ArrayList<>(
                        IntStream.range(0, pods)
                                .mapToObj(i -> ClusterScene.standby(pod(i).value()))
                                .toList());
        members.set(0, ClusterScene.primary(members.getFirst()));
        return ClusterView.EMPTY
                .withMembers(members)
                .withLeader(new LeaderKey(pod(0), 1, 1, 1))
                .withSync(new SyncState(pod(0).value(), List.of(pod(1).value()), 0))
                .withConfig(
                        ClusterConfigCodec.decode(
                                Bytes.utf8("{\"synchronous_mode\": true}"), _ -> {}));
    }

    private static EtcdMembership etcd(Long... answering) {
        return new EtcdMembership(
                Stream.of(1L, 2L, 3L, 4L)
                        .map(id -> new EtcdMember(id, "", List.of(), List.of(), id == 4))
                        .toList(),
                Set.of(answering),
                List.of());
    }

    private static List<NodeRecord> nodes(int count) {
        return IntStream.range(0, count)
                .mapToObj(i ->
                        new NodeRecord(
                                new NodeId("%032x".formatted(i)),
                                pod(i),
                                new NodeAddress("h", 1, 2, 3, 4),
                                i < 3,
                                false,
                                List.of(),
                                0))
                .toList();
    }

    @Test
    void aPodCanBeSparedOnlyIfAllVotersRun() {
        assertThat(PodRules.whyNoPodCanBeSpared(pod(2), view(3), 3, etcd(1L, 2L, 3L), OTHERS))
                .isNull();
        assertThat(PodRules.whyNoPodCanBeSpared(pod(2), view(3), 5, etcd(1L, 2L, 4L), OTHERS))
                .startsWith("Only 2 of 3");
        assertThat(PodRules.whyNoPodCanBeSpared(pod(2), view(3), 3, null, OTHERS))
                .contains("unreachable");
        assertThat(PodRules.whyNoPodCanBeSpared(pod(1), view(2), 2, etcd(1L), OTHERS)).isNull();
    }

    @Test
    void aPodCanBeSparedOnlyIfAnotherCanTakeOverAndIsReachable() {
        EtcdMembership etcd = etcd(1L, 2L, 3L);
        var stale = Map.of(pod(0), ROUTING, pod(1), new PodStatus(true, "", false, 1, 1));

        assertThat(
                        PodRules.whyNoPodCanBeSpared(
                                pod(2),
                                view(3).withSync(SyncState.leaderOnly(pod(0))),
                                3,
                                etcd,
                                OTHERS))
                .contains("no synchronous standby");
        assertThat(PodRules.whyNoPodCanBeSpared(pod(2), view(3), 3, etcd, stale))
                .startsWith("db-7-1 does not route");
    }

    @Test
    void theSuccessorIsAPodThatStays() {
        var draining = new PodStatus(true, "", true, 1, 2);

        assertThat(
                        PodRules.successors(
                                view(6),
                                Map.of(
                                        pod(1), ROUTING, pod(2), ROUTING, pod(3), ROUTING, pod(4),
                                        draining)))
                .containsExactly(pod(2), pod(1), pod(3));
        assertThat(PodRules.canTakeOverNow(view(3), pod(1))).isTrue();
        assertThat(PodRules.canTakeOverNow(view(3), pod(2))).isFalse();
    }

    @Test
    void aSwitchoverWaitsForSynchronousStandbysThatStop() {
        var draining = new PodStatus(false, "", true, 1, 2);

        assertThat(
                        PodRules.doSynchronousStandbysStay(
                                view(3), Map.of(pod(1), ROUTING, pod(2), draining)))
                .isTrue();
        assertThat(
                        PodRules.doSynchronousStandbysStay(
                                view(3), Map.of(pod(1), draining, pod(2), ROUTING)))
                .isFalse();
        assertThat(PodRules.doSynchronousStandbysStay(view(3), Map.of(pod(2), ROUTING))).isFalse();
    }

    @Test
    void votingPodsMustLeaveAndOthersAreRemovedOnceTheyHaveStopped() {
        assertThat(PodRules.mustLeave(nodes(5), 3)).isEmpty();
        assertThat(PodRules.mustLeave(nodes(5), 1)).containsExactly("db-7-2", "db-7-1");
        assertThat(PodRules.surplus(nodes(5), view(4), NONE, 3))
                .map(NodeRecord::name)
                .containsExactly(pod(4));
        assertThat(PodRules.surplus(nodes(5), view(1), NONE, 5)).isEmpty();
        assertThat(PodRules.surplus(nodes(3), view(1), NONE, 1)).isEmpty();
    }

    @Test
    void aPodThatAnOperationDependsOnPreventsScalingDownAndStaysAMember() {
        var keeper =
                new Dependency(ClusterResource.member("db-7-3"), "the upgrade is not confirmed");
        var dependencies = new Dependencies(List.of(keeper));

        assertThat(PodRules.dependencyConflict(nodes(5), dependencies, 3))
                .isEqualTo("db-7-3 cannot be removed while the upgrade is not confirmed.");
        assertThat(PodRules.dependencyConflict(nodes(5), dependencies, 4)).isNull();
        assertThat(PodRules.dependencyConflict(nodes(5), NONE, 3)).isNull();
        assertThat(PodRules.surplus(nodes(5), view(3), dependencies, 3))
                .map(NodeRecord::name)
                .containsExactly(pod(4));
    }

    @ParameterizedTest
    @CsvSource({
        "2, true, false, false, true",
        "2, false, true, true, true",
        "0, false, true, false, true",
        "0, false, true, true, false",
        "1, false, false, true, false"
    })
    void theFirstReplacedPodTurnsPoolingOnAndTheLastOneTurnsItOff(
            int ordinal, boolean podIsPooled, boolean isOn, boolean isStarting, boolean wanted) {
        assertThat(PodRules.wantsPooling(pod(ordinal), podIsPooled, isOn, isStarting))
                .isEqualTo(wanted);
    }
}
