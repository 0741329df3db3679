package io.tamada.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.loop.RecoveryWatch.StartDelay;
import io.tamada.core.member.MemberName;
import io.tamada.core.membership.EtcdGenerations;
import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.Handshake;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.membership.NodeAddress;
import io.tamada.core.membership.NodeId;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RecoveryWatchTest implements EtcdCluster {

    private static final List<EtcdMember> VOTER_AND_LEARNER =
            List.of(member(1, false), member(2, true));
    private static final NodeAddress ADDRESS = new NodeAddress("10.0.0.1", 1, 2, 3, 4);
    private static final Members BEFORE = new Members(7, VOTER_AND_LEARNER);

    private final RecoveryWatch watch = new RecoveryWatch(this);
    private EtcdResult<EtcdMemberStatus> learnerSays = new EtcdResult.Unknown<>("no answer");

    private List<EtcdMember> members = VOTER_AND_LEARNER;
    private List<Integer> nodes = List.of(1, 2);
    private List<Handshake> met = List.of();
    private boolean synchronous = true;
    private boolean running;

    private static NodeId id(int node) {
        return new NodeId(Integer.toString(node).repeat(32));
    }

    private static EtcdMember member(int id, boolean learner) {
        return new EtcdMember(id, id(id).value(), List.of("p" + id), List.of("c" + id), learner);
    }

    private void learnerAnswers(boolean learner, long leader) {
        learnerSays =
                new EtcdResult.Done<>(
                        new EtcdMemberStatus(7, 2, leader, 1, learner, 1, 1, 1, "3.5", List.of()));
    }

    private void agentAnswers(int node, @Nullable EtcdGenerations generations) {
        met =
                List.of(
                        new Handshake(
                                id(node),
                                new MemberName("n2"),
                                ADDRESS,
                                7,
                                null,
                                List.of(),
                                null,
                                true,
                                generations,
                                null));
    }

    private StartDelay delayAt(int second) {
        KnownCluster known =
                new KnownCluster(
                        7,
                        1,
                        members,
                        nodes.stream()
                                .map(node -> new KnownCluster.KnownNode(id(node), ADDRESS))
                                .toList(),
                        null);
        watch.poll(known);
        return watch.startDelay(
                new RecoveryWatch.StartFacts(known, id(1), synchronous, met, running, running),
                new Monotonic(0).plus(Duration.ofSeconds(second)));
    }

    @Test
    void withoutASynchronousStandbyTheWaitIsLimited() {
        synchronous = false;

        assertThat(delayAt(0)).isEqualTo(StartDelay.LIMITED);
        assertThat(delayAt(19)).isEqualTo(StartDelay.LIMITED);
        assertThat(delayAt(20)).isEqualTo(StartDelay.NONE);
    }

    @Test
    void withASynchronousStandbyOnlyThatNodeEndsTheWait() {
        assertThat(delayAt(0)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        agentAnswers(3, EtcdGenerations.NONE);
        assertThat(delayAt(100_000))
                .as("a new machine with its name")
                .isEqualTo(StartDelay.UNTIL_CONFIRMED);
        agentAnswers(2, EtcdGenerations.NONE);
        assertThat(delayAt(100_001)).isEqualTo(StartDelay.NONE);
    }

    @Test
    void aNodeThatIsBeingRecoveredConfirmsNothing() {
        learnerAnswers(true, 0);
        agentAnswers(2, EtcdGenerations.NONE.recovering(0, 2));
        assertThat(delayAt(0)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        agentAnswers(2, EtcdGenerations.memberOf(102));
        assertThat(delayAt(1)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
    }

    @Test
    void itStartsAtOnceWhenTheLearnerIsStillALearner() {
        learnerAnswers(true, 0);

        assertThat(delayAt(0)).isEqualTo(StartDelay.NONE);
        assertThat(watch.isSuperseded(BEFORE)).isFalse();
    }

    @Test
    void anEarlierReleaseConfirmsByRespondingWithoutARecoveredMember() {
        agentAnswers(2, null);

        assertThat(delayAt(0)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        assertThat(delayAt(20)).isEqualTo(StartDelay.NONE);
    }

    @Test
    void aLearnerThatLeadsWithoutHavingBeenPromotedHereWasRecovered() {
        agentAnswers(2, null);
        learnerAnswers(false, 2);

        assertThat(delayAt(0)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        assertThat(delayAt(60)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        assertThat(watch.isSuperseded(BEFORE)).isTrue();
        assertThat(watch.isSuperseded(new Members(7, List.of(member(1, false), member(2, false)))))
                .as("after an ordinary promotion")
                .isFalse();
    }

    @Test
    void aMemberThatFailsIsRestartedUnlessItStaysDown() {
        running = true;
        assertThat(delayAt(0)).isEqualTo(StartDelay.NONE);
        running = false;
        assertThat(delayAt(29)).isEqualTo(StartDelay.NONE);
        assertThat(delayAt(30)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
    }

    @Test
    void theWaitAlsoAppliesWhileTheVoteMoves() {
        members = List.of(member(1, false), member(2, false));
        assertThat(delayAt(0)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
        members = List.of(member(1, false));
        assertThat(delayAt(1)).isEqualTo(StartDelay.UNTIL_CONFIRMED);
    }

    @Test
    void onlyAVoterOfTwoNodesWaits() {
        members = List.of(member(1, true), member(2, false));
        assertThat(delayAt(0)).as("a learner").isEqualTo(StartDelay.NONE);
        members = List.of(member(1, false), member(2, false), member(3, false));
        assertThat(delayAt(1)).as("one of three").isEqualTo(StartDelay.NONE);
        members = List.of(member(1, false));
        nodes = List.of(1);
        assertThat(delayAt(2)).as("after the standby has left").isEqualTo(StartDelay.NONE);
    }

    @Override
    public EtcdResult<EtcdMemberStatus> status(String clientUrl, Duration timeout) {
        return learnerSays;
    }

    @Override
    public EtcdResult<Members> members(Duration timeout) {
        throw new AssertionError("only the status is read");
    }

    @Override
    public EtcdResult<Members> addLearner(String peerUrl, Duration timeout) {
        throw new AssertionError("only the status is read");
    }

    @Override
    public EtcdResult<Members> promote(long memberId, Duration timeout) {
        throw new AssertionError("only the status is read");
    }

    @Override
    public EtcdResult<Members> remove(long memberId, Duration timeout) {
        throw new AssertionError("only the status is read");
    }

    @Override
    public EtcdResult<Members> changePeerUrls(
            long memberId, List<String> peerUrls, Duration timeout) {
        throw new AssertionError("only the status is read");
    }

    @Override
    public EtcdResult<Void> moveLeader(String leaderClientUrl, long toMemberId, Duration timeout) {
        throw new AssertionError("only the status is read");
    }
}
