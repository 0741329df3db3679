package io.tamada.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.member.MemberName;
import io.tamada.core.membership.MembershipFacts.Absence;
import io.tamada.core.membership.MembershipFacts.ObservedMember;
import io.tamada.core.membership.MembershipFacts.ObservedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MembershipPlannerTest {

    private static final Duration SILENCE = Duration.ofHours(3);
    private static final MembershipSettings SETTINGS = new MembershipSettings(3, true, SILENCE, 2);

    private final List<ObservedMember> members = new ArrayList<>();
    private final List<ObservedNode> nodes = new ArrayList<>();
    private @Nullable MemberName primary = new MemberName("elsewhere");
    private List<MemberName> synchronous = List.of();
    private int etcdLeader = 1;

    @Test
    void aNodeThatWantsAVoteIsALearnerFirst() {
        voter(1);
        node(2);

        assertThat(plan())
                .isEqualTo(new MembershipChange.AddLearner(id(2), "https://10.0.0.2:2380"));
    }

    @Test
    void aLearnerThatIsBehindHasNoVoteYet() {
        voter(1);
        voter(2);
        learner(3, 5);

        assertThat(step().rule()).isEqualTo(MembershipRule.LEARNER_AWAITED);
        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void aLearnerWhoseNodeHasMovedBeforeItStartedIsRemovedAtOnce() {
        voter(1);
        members.add(
                new ObservedMember(
                        new EtcdMember(2, "", List.of("https://10.9.9.9:2380"), List.of(), true),
                        false,
                        false,
                        0,
                        Duration.ofSeconds(5)));
        node(2);

        assertThat(plan()).isEqualTo(new MembershipChange.Remove(2));
    }

    @Test
    void aLearnerThatHasCaughtUpMakesTheNumberOdd() {
        voter(1);
        voter(2);
        learner(3, 1_000_000);

        assertThat(plan()).isEqualTo(new MembershipChange.Promote(3));
    }

    @Test
    void aFourthVoteWouldMakeNothingSafer() {
        for (int i = 1; i <= 3; i++) {
            voter(i);
        }
        learner(4, 1_000_000);

        assertThat(step().rule()).isEqualTo(MembershipRule.STEADY);
    }

    @Test
    void atMostFiveVoteHoweverManyNodesThereAre() {
        for (int i = 1; i <= 5; i++) {
            voter(i);
        }
        node(6);
        node(7);

        assertThat(step().rule()).isEqualTo(MembershipRule.STEADY);
    }

    @Test
    void aNodeThatEverythingSaysIsGoneMakesPlaceForAnother() {
        voter(1);
        voter(2);
        gone(3, List.of("a", "b"), List.of(id(1), id(2)), SILENCE);
        node(4);

        assertThat(step().rule()).isEqualTo(MembershipRule.SILENT);
        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void theThirdVoterStaysWhileNobodyTakesItsPlace() {
        voter(1);
        voter(2);
        gone(3, List.of("a", "b"), List.of(id(1), id(2)), SILENCE);

        assertThat(step().rule()).isEqualTo(MembershipRule.REMOVAL_WAITS);
    }

    @Test
    void absenceFromOneSourceRemovesNobody() {
        voter(1);
        voter(2);
        gone(3, List.of("a"), List.of(id(1), id(2)), SILENCE);
        node(4);

        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void aNodeThatOneOfTwoReachesIsNotGone() {
        voter(1);
        voter(2);
        gone(3, List.of("a", "b"), List.of(id(1)), SILENCE);
        node(4);

        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void aNodeIsNotGoneBeforeItsTime() {
        voter(1);
        voter(2);
        gone(3, List.of("a", "b"), List.of(id(1), id(2)), SILENCE.minusSeconds(1));
        node(4);

        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void nobodyIsRemovedWhileAnotherVoterMayComeBack() {
        voter(1);
        voter(2);
        voter(3);
        gone(4, List.of("a", "b"), List.of(id(1), id(2), id(3)), SILENCE);
        member(5, false, false, 0);
        node(5);

        assertThat(step().rule()).isEqualTo(MembershipRule.REMOVAL_WAITS);
    }

    @Test
    void whoLeavesByTheOperatorsWordGoesAtOnce() {
        voter(1);
        voter(2);
        member(3, false, true, 1_000_000);
        leaver(3);

        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void aLeavingMemberTransfersTheEtcdLeadershipBeforeItsRemoval() {
        etcdLeader = 2;
        voter(1);
        member(2, false, true, 1_000_000);
        leaver(2);

        assertThat(plan()).isEqualTo(new MembershipChange.MoveLeader("https://10.0.0.2:2379", 1));
    }

    @Test
    void theEtcdLeadershipGoesToAMemberThatRespondsAndStays() {
        etcdLeader = 2;
        for (int leaving = 2; leaving <= 3; leaving++) {
            member(leaving, false, true, 1_000_000);
            leaver(leaving);
        }
        member(4, false, false, 0);
        node(4);
        voter(5);
        voter(1);

        assertThat(plan()).isEqualTo(new MembershipChange.MoveLeader("https://10.0.0.2:2379", 5));
    }

    @Test
    void whoLeavesWaitsWhileItLeadsPostgresql() {
        voter(1);
        voter(2);
        member(3, false, true, 1_000_000);
        leaver(3);
        primary = new MemberName("node3");

        assertThat(step().rule()).isEqualTo(MembershipRule.LEAVE_WAITS);
    }

    @Test
    void whoLeavesWaitsWhileCommitsWaitForIt() {
        voter(1);
        voter(2);
        member(3, false, true, 1_000_000);
        leaver(3);
        synchronous = List.of(new MemberName("node3"));

        assertThat(step().rule()).isEqualTo(MembershipRule.LEAVE_WAITS);
    }

    @Test
    void aLostNodeDoesNotWaitForItsReplacementOfTheSameName() {
        voter(1);
        voter(2);
        member(3, false, false, 0);
        leaver(3);
        var address = new NodeAddress("10.0.0.9", 8008, 5432, 2379, 2380);
        var name = new MemberName("node3");
        nodes.add(
                sight(
                        new NodeRecord(id(9), name, address, true, false, List.of(), 1),
                        Duration.ZERO,
                        Absence.NONE));
        synchronous = List.of(name);

        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void nobodyRemovesItself() {
        member(1, false, true, 1_000_000);
        leaver(1);
        voter(2);
        voter(3);

        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void whatANodeThatHasLeftHadBehindItIsForgotten() {
        voter(1);
        leaver(2);

        assertThat(plan()).isInstanceOf(MembershipChange.Forget.class);
    }

    @Test
    void aNodeThatHasMovedKeepsItsMember() {
        voter(1);
        voter(2);
        member(3, false, true, 1_000_000);
        nodes.add(sight(record(3, "10.9.9.9", false, List.of()), Duration.ZERO, Absence.NONE));

        assertThat(plan())
                .isEqualTo(new MembershipChange.ChangePeerUrl(3, "https://10.9.9.9:2380"));
    }

    /// etcd would take it for a voter from then on, and count on a vote that is not there.
    @Test
    void aLearnerThatHasMovedJoinsAnew() {
        voter(1);
        member(2, true, true, 1_000_000);
        nodes.add(sight(record(2, "10.9.9.9", false, List.of()), Duration.ZERO, Absence.NONE));

        assertThat(step().rule()).isEqualTo(MembershipRule.MOVED);
        assertThat(plan()).isEqualTo(new MembershipChange.Remove(2));
    }

    @Test
    void anEmptyDiskInTheSamePlaceReplacesTheOldNode() {
        voter(1);
        voter(2);
        member(3, false, false, 0);
        nodes.add(
                sight(
                        record(3, "10.0.0.3", false, List.of()),
                        Duration.ofMinutes(3),
                        Absence.NONE));
        nodes.add(sight(record(9, "10.0.0.3", false, List.of()), Duration.ZERO, Absence.NONE));

        assertThat(step().rule()).isEqualTo(MembershipRule.SUPPLANTED);
        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void aMemberThatHasLostItsDataIsMadeAnew() {
        voter(1);
        voter(2);
        member(3, false, false, 0);
        nodes.add(sight(record(3, "10.0.0.3", false, List.of(id(3))), Duration.ZERO, Absence.NONE));

        assertThat(step().rule()).isEqualTo(MembershipRule.DATA_LOST);
        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void aRecordThatSpeaksOfTheMemberBeforeDoesNotCostTheNewOneItsPlace() {
        voter(1);
        voter(2);
        member(3, true, false, 0);
        ObservedMember old = members.removeLast();
        members.add(new ObservedMember(old.member(), false, false, 0, Duration.ofSeconds(5)));
        nodes.add(sight(record(3, "10.0.0.3", false, List.of(id(3))), Duration.ZERO, Absence.NONE));

        assertThat(plan()).isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void withoutAMajorityNothingIsChanged() {
        voter(1);
        member(2, false, false, 0);
        node(2);
        leaver(3);

        assertThat(step().rule()).isEqualTo(MembershipRule.NO_MAJORITY);
    }

    @Test
    void theLeaderOfEtcdDoesNotStayWithThePrimary() {
        voter(1);
        voter(2);
        voter(3);
        primary = new MemberName("node1");

        assertThat(plan()).isEqualTo(new MembershipChange.MoveLeader("https://10.0.0.1:2379", 2));
    }

    @Test
    void withFastFailoverTheLeaderOfEtcdMovesAgainSoonButNotDuringAPromotion() {
        voter(1);
        voter(2);
        voter(3);
        primary = new MemberName("node1");
        MembershipFacts justMoved = facts(Duration.ofSeconds(5));

        assertThat(MembershipPlanner.plan(justMoved).change())
                .isInstanceOf(MembershipChange.Nothing.class);
        assertThat(MembershipPlanner.planForFastFailover(justMoved, true).change())
                .isInstanceOf(MembershipChange.MoveLeader.class);
        assertThat(
                        MembershipPlanner.planForFastFailover(facts(Duration.ofHours(1)), false)
                                .change())
                .isInstanceOf(MembershipChange.Nothing.class);
    }

    @Test
    void aNewNodeThatWaitsForALostVoterNamesTheCommand() {
        voter(1);
        voter(2);
        member(3, false, false, 0);
        node(3);
        node(4);

        assertThat(step().rule()).isEqualTo(MembershipRule.ADDING_WAITS);
        assertThat(step().description())
                .endsWith("tamada node remove node3")
                .doesNotContain(id(3).value());
    }

    @Test
    void aNodeWithTheSameNameAtAnotherAddressReplacesTheOldNode() {
        voter(1);
        voter(2);
        gone(3, List.of(), List.of(), Duration.ofMinutes(3));
        NodeRecord replacement =
                new NodeRecord(
                        id(9),
                        new MemberName("node3"),
                        new NodeAddress("10.0.0.9", 8008, 5432, 2379, 2380),
                        true,
                        false,
                        List.of(),
                        1);
        nodes.add(sight(replacement, Duration.ZERO, Absence.NONE));

        assertThat(plan()).isEqualTo(new MembershipChange.Remove(3));
    }

    @Test
    void theStandbyOfTwoNodesLosesItsVote() {
        voter(1);
        voter(2);
        primary = new MemberName("node1");

        assertThat(step().rule()).isEqualTo(MembershipRule.VOTE_FOLLOWS_PRIMARY);
        assertThat(plan()).isEqualTo(new MembershipChange.Remove(2));
    }

    @Test
    void theStandbyOfTwoNodesLeavesTheChangesToThePrimary() {
        voter(1);
        learner(2, 1_000_000);
        primary = new MemberName("node2");

        assertThat(plan()).isEqualTo(new MembershipChange.ReleaseLock());
    }

    @Test
    void aLearnerThatHasBecomeThePrimaryOfTwoNodesIsPromoted() {
        learner(1, 1_000_000);
        voter(2);
        primary = new MemberName("node1");

        assertThat(plan()).isEqualTo(new MembershipChange.Promote(1));
    }

    @Test
    void twoVotersStayWhileAThirdNodeJoins() {
        voter(1);
        voter(2);
        node(3);
        primary = new MemberName("node1");

        assertThat(plan()).isInstanceOf(MembershipChange.AddLearner.class);
    }

    @Test
    void twoNodesWithTheVoteOnThePrimaryAreSteady() {
        voter(1);
        learner(2, 1_000_000);
        primary = new MemberName("node1");

        assertThat(step().rule()).isEqualTo(MembershipRule.STEADY);
    }

    // --- facts ---

    private MembershipChange plan() {
        return decide().change();
    }

    private MembershipStep step() {
        return decide().step();
    }

    private MembershipPlan decide() {
        return MembershipPlanner.plan(facts(Duration.ofHours(1)));
    }

    private MembershipFacts facts(Duration sinceLeaderMoved) {
        return new MembershipFacts(
                SETTINGS,
                id(1),
                members,
                nodes,
                primary,
                synchronous,
                Duration.ofHours(1),
                sinceLeaderMoved);
    }

    static NodeId id(int number) {
        return new NodeId(String.format("%032x", number));
    }

    private void voter(int number) {
        member(number, false, true, 1_000_000);
        node(number);
    }

    private void learner(int number, long index) {
        member(number, true, true, index);
        node(number);
    }

    private void node(int number) {
        nodes.add(
                sight(
                        record(number, "10.0.0." + number, false, List.of()),
                        Duration.ZERO,
                        Absence.NONE));
    }

    private void leaver(int number) {
        nodes.add(
                sight(
                        record(number, "10.0.0." + number, true, List.of()),
                        Duration.ZERO,
                        Absence.NONE));
    }

    private void gone(int number, List<String> sources, List<NodeId> accusers, Duration silence) {
        member(number, false, false, 0);
        nodes.add(
                sight(
                        record(number, "10.0.0." + number, false, List.of()),
                        silence,
                        new Absence(sources, accusers, silence)));
    }

    private void member(int number, boolean learner, boolean answers, long index) {
        members.add(
                new ObservedMember(
                        new EtcdMember(
                                number,
                                id(number).value(),
                                List.of("https://10.0.0." + number + ":2380"),
                                List.of("https://10.0.0." + number + ":2379"),
                                learner),
                        answers,
                        number == etcdLeader,
                        index,
                        Duration.ofHours(1)));
    }

    private static ObservedNode sight(NodeRecord record, Duration silence, Absence absence) {
        return new ObservedNode(record, silence, absence);
    }

    private static NodeRecord record(
            int number, String host, boolean leaves, List<NodeId> unreachable) {
        return new NodeRecord(
                id(number),
                new MemberName("node" + number),
                new NodeAddress(host, 8008, 5432, 2379, 2380),
                true,
                leaves,
                unreachable.stream().map(id -> new NodeRecord.Unreachable(id, 0)).toList(),
                0);
    }
}
