package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.ago;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.cluster.TakeoverState;
import io.tamada.core.cluster.TakeoverState.TakeoverPhase;
import io.tamada.core.cluster.TakeoverState.TakeoverPledge;
import io.tamada.core.failover.PromotionFacts;
import io.tamada.core.failover.PromotionRule;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.TakeoverSupport;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.takeover.Detachment;
import io.tamada.core.takeover.HeartbeatState;
import io.tamada.core.takeover.TakeoverCheck;
import io.tamada.core.takeover.TakeoverFacts;
import io.tamada.core.takeover.TakeoverWrite;
import io.tamada.core.wal.Lsn;
import io.tamada.core.wal.Timeline;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverRulesTest {

    static final Detachment DETACHED = new Detachment(true, Facts.lsn(5000));

    private static final HeartbeatState OVERDUE = HeartbeatState.answered(null, ago(3), ago(3));

    private static TakeoverState state(TakeoverPhase phase) {
        return new TakeoverState(phase, "", 50, 1, List.of());
    }

    private static Scene standby(TakeoverPhase phase, TakeoverFacts facts) {
        return Scene.following()
                .config(Facts.config().synchronous(SynchronousMode.ON))
                .sync(new SyncState(B.value(), List.of(A.value()), 0))
                .takeover(state(phase), facts);
    }

    static Scene suspecting(TakeoverPhase phase) {
        return standby(phase, new TakeoverFacts(OVERDUE, Detachment.NONE, null, null, null));
    }

    static Scene proposed(int secondsAgo, Detachment detachment) {
        return standby(
                TakeoverPhase.PROPOSED,
                new TakeoverFacts(OVERDUE, detachment, ago(secondsAgo), null, null));
    }

    static Scene isolated(int seconds) {
        return Scene.leading()
                .takeover(
                        state(TakeoverPhase.ARMED),
                        new TakeoverFacts(null, Detachment.NONE, null, null, ago(seconds)))
                .storeAnswers(false)
                .lease(new LeaderLease.Unconfirmed(Facts.in(25)));
    }

    @Test
    void anIsolatedPrimaryOutlastsAnElectionInEtcdButNotItsLease() {
        assertThat(isolated(2).decide().rule()).isEqualTo(RuleId.STORE_SILENT_LEASE_GOOD);
        assertThat(isolated(3).decide().plan())
                .containsExactly(new Action.Instance(new PostgresCommand.Stop(StopMode.FAST)));
    }

    @Test
    void aStandbyThatWouldNotProposeAgainSaysSo() {
        assertThat(new TakeoverFacts(OVERDUE, Detachment.NONE, null, null, null).support())
                .isEqualTo(TakeoverSupport.REGULAR_HEARTBEATS);
        assertThat(new TakeoverFacts(OVERDUE, Detachment.NONE, ago(0), null, null).support())
                .isEqualTo(TakeoverSupport.WITHOUT_HEARTBEATS);
    }

    static Scene leading(TakeoverPhase phase) {
        return Scene.leading().takeover(state(phase), TakeoverFacts.NONE);
    }

    @Test
    void aStandbyProposesOnlyWhatTheLeaderHasArmed() {
        assertThat(suspecting(TakeoverPhase.VOID).decide().rule()).isEqualTo(RuleId.FOLLOWING);
        assertThat(suspecting(TakeoverPhase.DISARMED).decide().rule()).isEqualTo(RuleId.FOLLOWING);
    }

    @Test
    void aMemberOfAnEarlierReleaseTurnsFastFailoverOff() {
        Observation seen =
                suspecting(TakeoverPhase.ARMED)
                        .members(Facts.replica(A), Facts.primary(B))
                        .observation();

        assertThat(Decider.decide(seen).rule()).isEqualTo(RuleId.FOLLOWING);
        assertThat(TakeoverCheck.whyOff(seen.config(), Objects.requireNonNull(seen.view())))
                .contains("Patroni or an earlier release");
    }

    @Test
    void theLeaderPublishesWhyItDoesNotArm() {
        assertThat(leading(TakeoverPhase.VOID).decide().plan())
                .contains(
                        new Action.WriteTakeover(
                                new TakeoverWrite.SetPhase(
                                        TakeoverPhase.DISARMED,
                                        "the cluster does not use synchronous replication")));
    }

    @Test
    void aLeaderDisarmsWhenItStopsItsServerForARestart() {
        Decision stop =
                ServerRequestRulesTest.restarting(ServerRequestProgress.RequestStage.STOPPING)
                        .takeover(state(TakeoverPhase.ARMED), TakeoverFacts.NONE)
                        .decide();

        assertThat(stop.plan())
                .contains(
                        new Action.WriteTakeover(
                                new TakeoverWrite.SetPhase(TakeoverPhase.VOID, "")));
    }

    @Test
    void aPledgeEndsOnlyAfterEtcdHasClosedTheProposalAndNamesALeader() {
        var answered =
                new TakeoverFacts(
                        HeartbeatState.answered(OVERDUE, ago(0), ago(0)),
                        DETACHED,
                        ago(1),
                        null,
                        null);
        Action reattach = new Action.ReattachStandby();
        Decision withdrawal = standby(TakeoverPhase.PROPOSED, answered).decide();

        assertThat(withdrawal.rule()).isEqualTo(RuleId.TAKEOVER_WITHDRAWS);
        assertThat(withdrawal.plan()).doesNotContain(reattach);
        assertThat(
                        standby(TakeoverPhase.VOID, answered)
                                .lease(new LeaderLease.Vacant())
                                .decide()
                                .plan())
                .doesNotContain(reattach);
        assertThat(standby(TakeoverPhase.VOID, answered).decide().plan()).startsWith(reattach);
    }

    @ParameterizedTest
    @CsvSource({
        "0, b, 1, 9, true",
        "1, b, 1, 5, true",
        "1, b, 1, 6, false",
        "1, b, 2, 4, false",
        "1, a, 1, 5, false",
        "1, unlisted, 1, 5, false",
        "2, b, 1, 5, false"
    })
    void onlyListedStandbysThatAreNotAheadCount(
            int quorum, String other, int timeline, long position, boolean isEnough) {
        var candidate = new TakeoverPledge(new MemberName("a"), 50, Timeline.FIRST, new Lsn(5));
        var pledge =
                new TakeoverPledge(
                        new MemberName(other), 50, new Timeline(timeline), new Lsn(position));

        assertThat(
                        PromotionRule.decide(
                                        new PromotionFacts.Takeover(
                                                new SyncState("p", List.of("a", "b", "c"), quorum),
                                                candidate,
                                                List.of(pledge)))
                                .isSafe())
                .isEqualTo(isEnough);
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 350, true",
        "250, 599, 600, true",
        "500, 599, 1100, false",
        "500, 601, 350, true"
    })
    void aSlowResponseLengthensTheTimeoutForTenMinutes(
            long slowMillis, int secondsAgo, long overdueMillis, boolean isRegular) {
        var slow =
                HeartbeatState.answered(
                        null,
                        ago(secondsAgo).minus(Duration.ofMillis(slowMillis)),
                        ago(secondsAgo));
        var now = HeartbeatState.answered(slow, Facts.NOW, Facts.NOW);

        assertThat(Facts.NOW.until(now.overdueAt())).hasMillis(overdueMillis);
        assertThat(now.isRegular()).isEqualTo(isRegular);
    }
}
