package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.replica;
import static io.tamada.core.Facts.standbyPeer;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.timeline;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts;
import io.tamada.core.Scene;
import io.tamada.core.SyncFacts;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.StopOptions;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StandbyNames;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class NewLeaderRulesTest {

    static final SyncState QUORUM = new SyncState("p", List.of("a", "c"), 1);
    private static final SyncState OWN = new SyncState("a", List.of("b", "c"), 1);

    static PeerReport nofailover(MemberName name, long position) {
        return new PeerReport.Answered(
                name,
                false,
                timeline(1),
                Facts.lsn(position),
                Facts.tags("nofailover", true),
                false);
    }

    static Scene behindNofailover() {
        return Scene.leaderless()
                .config(config().synchronous(SynchronousMode.QUORUM))
                .members(replica(A), replica(C))
                .sync(QUORUM)
                .peers(nofailover(C, 6000));
    }

    static Scene holdingLock(@Nullable SyncState sync) {
        return Scene.leaderless()
                .lease(new LeaderLease.Held(Facts.in(25)))
                .config(
                        config().synchronous(
                                        sync == null
                                                ? SynchronousMode.OFF
                                                : SynchronousMode.QUORUM))
                .members(replica(A), replica(B), replica(C))
                .sync(sync);
    }

    /// Returns the memory after the scene's decision.
    static CandidateMemory after(Scene scene) {
        Observation seen = scene.observation();
        return seen.memory()
                .after(Decider.decide(seen), true, seen.now(), seen.timing().ttl())
                .candidate();
    }

    static Scene electedBehind() {
        CandidateMemory elected =
                after(
                        Scene.leaderless()
                                .members(replica(A), replica(B), replica(C))
                                .peers(nofailover(B, 5500), nofailover(C, 6000)));
        return holdingLock(null).remembering(it -> it.withCandidate(elected));
    }

    static Scene afterRestart(long secondsAgo) {
        return holdingLock(OWN)
                .remembering(it -> it.withStandbyReturn(new StandbyReturn(true, ago(secondsAgo))));
    }

    private static FailoverRequest failover(boolean lossless) {
        return new FailoverRequest(
                null,
                "a",
                null,
                null,
                70,
                new FailoverRequest.FailoverOptions(
                        StopOptions.DEFAULT, false, null, null, lossless));
    }

    @Test
    void theLeaderLockAloneIsNoProof() {
        Decision alone = holdingLock(QUORUM).decide();
        assertThat(alone.rule()).isEqualTo(RuleId.LEADER_LACKS_COMMITS);
        assertThat(alone.plan()).hasAtLeastOneElementOfType(Action.ReleaseLease.class);

        CandidateMemory verified = after(holdingLock(QUORUM).peers(standbyPeer(C, 1, 5000)));
        assertThat(
                        holdingLock(QUORUM)
                                .remembering(it -> it.withCandidate(verified))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.SYNC_CLAIMS);
    }

    @Test
    void theProofOfAnElectionEndsWithTheTermOfAnotherLeader() {
        CandidateMemory elected = after(behindNofailover().peers(nofailover(C, 5000)));
        Observation seen =
                holdingLock(QUORUM).remembering(it -> it.withCandidate(elected)).observation();

        assertThat(Decider.decide(seen).rule()).isEqualTo(RuleId.SYNC_CLAIMS);
        CandidateMemory deposed = elected.seen(Scene.following().observation());
        assertThat(holdingLock(QUORUM).remembering(it -> it.withCandidate(deposed)).decide().rule())
                .isEqualTo(RuleId.LEADER_LACKS_COMMITS);
    }

    private static Observation claimedAt(long revision, Observation seen) {
        return seen.withView(Objects.requireNonNull(seen.view()).withClaimRevision(revision));
    }

    @Test
    void aManualFailoverAuthorizesOnePromotion() {
        Observation seen = behindNofailover().peers().failover(failover(false)).observation();

        assertThat(Decider.decide(claimedAt(60, seen)).rule())
                .isEqualTo(RuleId.REQUESTED_TAKES_OVER);
        assertThat(Decider.decide(claimedAt(80, seen)).rule()).isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(holdingLock(QUORUM).failover(failover(false)).decide().rule())
                .isEqualTo(RuleId.SYNC_CLAIMS);
    }

    @Test
    void aLosslessFailoverNeedsTheProof() {
        assertThat(behindNofailover().peers().failover(failover(true)).decide().rule())
                .isEqualTo(RuleId.REQUESTED_AWAITED);
        assertThat(behindNofailover().failover(failover(true)).decide().rule())
                .isEqualTo(RuleId.RACE_FETCHES_WAL);
        assertThat(holdingLock(QUORUM).failover(failover(true)).decide().rule())
                .isEqualTo(RuleId.LEADER_LACKS_COMMITS);
    }

    private static Observation demoted(Scene scene) {
        Observation seen =
                scene.config(config().standbyCluster()).sync(SyncState.leaderOnly(B)).observation();
        return seen.withConfig(seen.config().withSuspendedMode(SynchronousMode.QUORUM));
    }

    /// The history has a timeline that began after the `sync` key was written.
    private static Observation followingAnotherPrimary(Scene scene) {
        Observation seen =
                demoted(
                        scene.history(Facts.historyTo(2))
                                .process(answering(standbyStatus(2, 5000))));
        return seen.withView(Objects.requireNonNull(seen.view()).withHistoryRevision(90));
    }

    @Test
    void aDemotedClusterKeepsItsSyncKeyUntilItFollowsAnotherPrimary() {
        assertThat(Decider.decide(demoted(Scene.leaderless())).rule())
                .isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(Decider.decide(demoted(holdingLock(null))).rule())
                .isEqualTo(RuleId.LEADER_LACKS_COMMITS);
        assertThat(Decider.decide(demoted(holdingLock(null).failover(failover(false)))).plan())
                .contains(new Action.WriteSync(SyncState.leaderOnly(A)));

        assertThat(Decider.decide(followingAnotherPrimary(Scene.leaderless())).rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(Decider.decide(followingAnotherPrimary(holdingLock(null))).plan())
                .contains(new Action.WriteSync(SyncState.NONE));
    }

    @Test
    void theFirstPrimaryAfterARestartIsBlockedUntilTheTimeout() {
        assertThat(Plan.commands(afterRestart(29).decide()))
                .contains(new PostgresCommand.Promote(timeline(2), ClientAdmission.SHUT));
        assertThat(Plan.commands(afterRestart(30).decide()))
                .contains(new PostgresCommand.Promote(timeline(2), ClientAdmission.OPEN));

        Scene promoted =
                afterRestart(29)
                        .sync(SyncState.leaderOnly(A))
                        .directory(Facts.primaryData(ControlState.IN_PRODUCTION, 1, 4000))
                        .process(answering(SyncFacts.gated("*")));
        assertThat(promoted.decide().rule()).isEqualTo(RuleId.SYNC_AWAITS_RETURN);
        assertThat(
                        Plan.commands(
                                promoted.remembering(it ->
                                                it.withStandbyReturn(
                                                        new StandbyReturn(true, ago(30))))
                                        .decide()))
                .contains(
                        new PostgresCommand.SetSynchronousStandbys(
                                StandbyNames.NONE, ClientAdmission.OPEN));
    }

    @Test
    void anOrdinaryFailoverDoesNotWaitForStandbys() {
        StandbyReturn streamed = StandbyReturn.STARTING.seen(Scene.following().observation());
        Observation elected = holdingLock(QUORUM).observation();

        assertThat(streamed.seen(elected).isAwaited(Facts.NOW)).isFalse();
        assertThat(StandbyReturn.STARTING.seen(elected).isAwaited(Facts.NOW)).isTrue();
        assertThat(streamed.seen(holdingLock(OWN).observation()).isAwaited(Facts.NOW)).isTrue();
    }

    @Test
    void aStandbyIsBackOnlyWhenItsRecordSaysSoToo() {
        var waiting = new StandbyReturn(true, ago(5));
        Scene scene =
                afterRestart(5)
                        .process(
                                answering(
                                        SyncFacts.primary(
                                                "ANY 1 (b,c)", SyncFacts.streams("b", 5000))));
        Member standby = SyncFacts.standby(B);

        assertThat(
                        waiting.seen(
                                scene.members(standby.withState(MemberState.STARTING))
                                        .observation()))
                .isEqualTo(waiting);
        assertThat(waiting.seen(scene.members(standby).observation()))
                .isEqualTo(StandbyReturn.RUNNING);
    }

    @Test
    void theWaitForStandbysBeginsAgainAfterTheLeaderHasSteppedDown() {
        var waiting = new StandbyReturn(true, ago(40));

        assertThat(waiting.seen(Scene.leaderless().observation()))
                .isEqualTo(StandbyReturn.STARTING);
    }
}
