package io.tamada.core.membership;

import static io.tamada.core.membership.MembershipPlannerTest.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdBootstrapFacts.ClusterTrace;
import io.tamada.core.membership.EtcdBootstrapFacts.DiskState;
import io.tamada.core.membership.EtcdBootstrapPlan.BootstrapAction;
import io.tamada.core.membership.MembershipSettings.Founding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EtcdBootstrapPlannerTest {

    private static final List<NodeId> ALL = List.of(id(1), id(2), id(3));

    private Founding founding = Founding.AGREED;
    private int founders = 3;
    private DiskState disk = DiskState.EMPTY;
    private ClusterTrace trace = ClusterTrace.NONE;
    private @Nullable KnownCluster known;
    private final List<Handshake> met = new ArrayList<>();
    private final List<Integer> unvoting = new ArrayList<>();
    private int listed = 3;
    private @Nullable String systemIdentifier;
    private @Nullable List<EtcdMember> members;
    private long clusterId;
    private int missing;

    @Test
    void whereNobodyHasAClusterTheLowestIdIsChosen() {
        novel(2, ALL, null);
        novel(3, ALL, null);

        assertThat(way()).isEqualTo(new BootstrapAction.Choose(id(1)));
    }

    @Test
    void theChosenOneFoundsWhenAllHaveChosenIt() {
        known = choice(1);
        novel(2, ALL, id(1));
        novel(3, ALL, null);
        assertThat(way()).isInstanceOf(BootstrapAction.Wait.class);

        met.clear();
        novel(2, ALL, id(1));
        novel(3, ALL, id(1));
        assertThat(way()).isInstanceOf(BootstrapAction.CreateCluster.class);
    }

    @Test
    void whoIsToHaveNoVoteIsNeitherChosenNorAskedNorCounted() {
        List<NodeId> four = List.of(id(1), id(2), id(3), id(4));
        unvoting.add(4);
        known = choice(1);
        novel(2, four, id(1));
        novel(4, four, null);
        assertThat(way()).as("two founders of three").isInstanceOf(BootstrapAction.Wait.class);

        novel(3, four, id(1));
        assertThat(way()).isInstanceOf(BootstrapAction.CreateCluster.class);
    }

    @Test
    void whoIsToHaveNoVoteMakesNoMajorityOfHalfANetwork() {
        List<NodeId> half = List.of(id(1), id(2), id(3), id(7));
        unvoting.add(7);
        listed = 7;
        known = choice(1);
        novel(2, half, id(1));
        novel(3, half, id(1));
        novel(7, half, null);
        assertThat(way()).isInstanceOf(BootstrapAction.Wait.class);
    }

    @Test
    void aChoiceBindsWhileTheChosenOneIsSilent() {
        known = choice(4);
        novel(2, ALL, null);
        novel(3, ALL, null);

        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_FOUNDER);
    }

    @Test
    void tooFewNodesFoundNothing() {
        novel(2, List.of(id(1), id(2)), null);

        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_NODES);
    }

    @Test
    void whoSeesOthersThanWeDoHoldsTheFoundingBack() {
        novel(2, List.of(id(1), id(2), id(3), id(4)), null);
        novel(3, ALL, null);

        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_NODES);
    }

    @Test
    void whoHasBeenInAClusterNeverFoundsAnother() {
        trace = ClusterTrace.CLUSTER;
        novel(2, ALL, null);
        novel(3, ALL, null);

        assertThat(rule()).isEqualTo(MembershipRule.EARLIER_LIFE);
    }

    @Test
    void aMemoryThatCannotBeReadIsATrace() {
        trace = ClusterTrace.UNREADABLE;
        novel(2, ALL, null);
        novel(3, ALL, null);

        assertThat(rule()).isEqualTo(MembershipRule.EARLIER_LIFE);
    }

    @Test
    void anExistingServerIsAdoptedOnlyByANodeThatBeginsAlone() {
        systemIdentifier = "7000000000000000000";
        novel(2, ALL, null);
        novel(3, ALL, null);
        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_NODES);

        met.clear();
        founders = 1;
        listed = 1;
        assertThat(way()).isEqualTo(new BootstrapAction.Choose(id(1)));
    }

    @Test
    void whoIsInAClusterIsJoinedAndNotFoundedBeside() {
        met.add(handshake(2, 77, ALL, null));
        novel(3, ALL, null);

        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_PLACE);
    }

    @Test
    void aNodeThatWasAddedJoinsWithTheListOfMembers() {
        clusterId = 77;
        members = List.of(member(2), new EtcdMember(9, "", List.of(url(1)), List.of(), true));

        assertThat(way()).isEqualTo(new BootstrapAction.Join(9, members));
    }

    @Test
    void ownDataAreUsedWhileNobodyAnswers() {
        disk = DiskState.DATA;
        known = cluster(77, 1);

        assertThat(way()).isInstanceOf(BootstrapAction.Resume.class);
    }

    @Test
    void aNodeThatWasSetUpToJoinFoundsNothingWhateverItSees() {
        founding = Founding.ANOTHER_NODE;
        founders = 1;
        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_CLUSTER);
        novel(2, ALL, id(1));
        novel(3, ALL, id(1));
        assertThat(rule()).isEqualTo(MembershipRule.AWAITS_CLUSTER);
    }

    @Test
    void aNodeThatWasSetUpToBeginDoesSoAtOnceButNeverBesideACluster() {
        founding = Founding.THIS_NODE;
        systemIdentifier = "1";
        assertThat(way()).isInstanceOf(BootstrapAction.CreateCluster.class);

        trace = ClusterTrace.CLUSTER;
        assertThat(way()).isInstanceOf(BootstrapAction.Wait.class);
        trace = ClusterTrace.NONE;
        met.add(handshake(2, 77, ALL, null));
        assertThat(way()).isInstanceOf(BootstrapAction.Wait.class);
    }

    @Test
    void dataAreSetAsideOnlyAfterTheClusterHasSaidSoAgainAndAgain() {
        disk = DiskState.DATA;
        known = cluster(77, 1);
        clusterId = 77;
        members = List.of(member(2), member(3));
        missing = 2;
        assertThat(way())
                .as("what does not run is not started")
                .isInstanceOf(BootstrapAction.Wait.class);

        missing = 3;
        assertThat(way()).isInstanceOf(BootstrapAction.SetAside.class);
    }

    @Test
    void anotherClusterIsProvenOnlyByAMajorityOfThoseWeKnew() {
        disk = DiskState.DATA;
        known = cluster(77, 1);
        met.add(handshake(2, 88, ALL, null));
        met.add(handshake(8, 88, ALL, null));
        assertThat(rule()).isEqualTo(MembershipRule.OTHER_CLUSTER);

        met.add(handshake(3, 88, ALL, null));
        assertThat(way()).isInstanceOf(BootstrapAction.SetAside.class);
    }

    // --- facts ---

    private BootstrapAction way() {
        return decide().action();
    }

    private MembershipRule rule() {
        return decide().step().rule();
    }

    private EtcdBootstrapPlan decide() {
        NodeAddress address = new NodeAddress("10.0.0.1", 8008, 5432, 2379, 2380);
        return EtcdBootstrapPlanner.plan(
                new EtcdBootstrapFacts(
                        new MembershipSettings(founding, founders, true, Duration.ofHours(3), 2),
                        new ThisNode(
                                id(1),
                                new MemberName("node1"),
                                address,
                                null,
                                true,
                                true,
                                false,
                                systemIdentifier,
                                null,
                                false,
                                List.of(),
                                List.of(),
                                null,
                                false,
                                false),
                        false,
                        address,
                        disk,
                        trace,
                        known,
                        met,
                        listed,
                        true,
                        clusterId,
                        members,
                        missing));
    }

    private void novel(int number, List<NodeId> sees, @Nullable NodeId founder) {
        met.add(handshake(number, 0, sees, founder));
    }

    private Handshake handshake(
            int number, long cluster, List<NodeId> sees, @Nullable NodeId founder) {
        return new Handshake(
                id(number),
                new MemberName("node" + number),
                new NodeAddress("10.0.0." + number, 8008, 5432, 2379, 2380),
                cluster,
                null,
                sees,
                founder,
                !unvoting.contains(number));
    }

    private static KnownCluster choice(int founder) {
        return new KnownCluster(0, 0, List.of(), List.of(), id(founder));
    }

    private static KnownCluster cluster(long clusterId, long memberId) {
        return new KnownCluster(
                clusterId, memberId, List.of(member(1), member(2), member(3)), List.of(), null);
    }

    private static EtcdMember member(int number) {
        return new EtcdMember(number, id(number).value(), List.of(url(number)), List.of(), false);
    }

    private static String url(int number) {
        return "https://10.0.0." + number + ":2380";
    }
}
