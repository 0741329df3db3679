package io.tamada.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.membership.EtcdMember;
import io.tamada.core.membership.KnownCluster;
import io.tamada.core.port.EtcdCluster;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryWatchTest implements EtcdCluster {

    private static final List<EtcdMember> VOTER_AND_LEARNER =
            List.of(member(1, false), member(2, true));
    private static final Members BEFORE = new Members(7, VOTER_AND_LEARNER);

    private final RecoveryWatch watch = new RecoveryWatch(this);
    private EtcdResult<EtcdMemberStatus> learnerSays = new EtcdResult.Unknown<>("no answer");

    private static EtcdMember member(int id, boolean learner) {
        return new EtcdMember(id, "node" + id, List.of("p" + id), List.of("c" + id), learner);
    }

    private void learnerAnswers(boolean learner, long leader) {
        learnerSays =
                new EtcdResult.Done<>(
                        new EtcdMemberStatus(7, 2, leader, 1, learner, 1, 1, 1, "3.5", List.of()));
    }

    private boolean delaysAt(int second) {
        watch.poll(new KnownCluster(7, 1, VOTER_AND_LEARNER, List.of(), null));
        return watch.delaysStart(false, new Monotonic(0).plus(Duration.ofSeconds(second)));
    }

    @Test
    void theOnlyVoterWaitsForAnUnreachableLearnerButNotIndefinitely() {
        assertThat(delaysAt(0)).isTrue();
        assertThat(delaysAt(19)).isTrue();
        assertThat(delaysAt(20)).isFalse();
    }

    @Test
    void itStartsAtOnceWhenTheLearnerIsStillALearner() {
        learnerAnswers(true, 0);
        assertThat(delaysAt(0)).isFalse();
        assertThat(watch.isSuperseded(BEFORE)).isFalse();
    }

    @Test
    void aLearnerThatLeadsWithoutHavingBeenPromotedHereWasRecovered() {
        learnerAnswers(false, 2);
        assertThat(delaysAt(0)).isTrue();
        assertThat(watch.isSuperseded(BEFORE)).isTrue();
        assertThat(watch.isSuperseded(new Members(7, List.of(member(1, false), member(2, false)))))
                .as("after an ordinary promotion")
                .isFalse();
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
