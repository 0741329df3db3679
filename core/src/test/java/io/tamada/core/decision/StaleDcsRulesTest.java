package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.replayingPeer;
import static io.tamada.core.Facts.running;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.Facts.urls;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Facts.ConfigBuilder;
import io.tamada.core.Scene;
import io.tamada.core.cluster.ClusterRecord;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.failover.PeerReport;
import io.tamada.core.failover.StaleDcsCheck;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberName;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.MemberTags;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A store that was wiped or restored from an old snapshot.
class StaleDcsRulesTest {

    private static LocalKnowledge doubting(
            @Nullable ClusterRecord record, LocalKnowledge.StaleDcsSuspicion suspicion) {
        return new LocalKnowledge(null, null, record, new TreeMap<>(), null, null, null, suspicion);
    }

    private static LocalKnowledge recorded(
            StaleDcsCheck doubt, int timeline, @Nullable Monotonic since, MemberName... members) {
        ClusterRecord record =
                new ClusterRecord(
                        SYSTEM,
                        urls(members),
                        B,
                        null,
                        timeline(timeline),
                        0,
                        "{}",
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        return doubting(
                record,
                new LocalKnowledge.StaleDcsSuspicion(doubt, since, 1_000, false, false, null));
    }

    /// A standby of a cluster of three, and the store shows nothing.
    static Scene wiped(@Nullable Monotonic since) {
        return Scene.leaderless()
                .initialization(new Initialization.Absent())
                .uninitializedSince(ago(3600))
                .knowledge(recorded(StaleDcsCheck.WIPED, 1, since, A, B, C));
    }

    /// A standby on timeline 3, and the store shows the cluster on timeline 2.
    static Scene outdated(@Nullable Monotonic since) {
        return Scene.leaderless()
                .history(historyTo(2))
                .directory(standbyData(3, 5000))
                .process(answering(standbyStatus(3, 5000)))
                .knowledge(recorded(StaleDcsCheck.OUTDATED, 3, since, A, B, C));
    }

    static Scene withoutData() {
        return Scene.empty()
                .uninitializedSince(ago(1))
                .knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(1), A, B));
    }

    private static PeerReport standby(MemberName name, int timeline, long position) {
        return new PeerReport.Answered(
                name, false, timeline(timeline), lsn(position), MemberTags.NONE, false);
    }

    @Test
    void aPrimaryThatStillRunsGetsOneTtlToRepairTheStore() {
        Scene young = wiped(ago(29)).peers(standby(B, 1, 5000), standby(C, 1, 5000));
        assertThat(young.decide().because()).contains("may repair etcd");
        assertThat(
                        young.knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(30), A, B, C))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    /// Seed 84 of the simulator with tags: what two members had that never lead was given up for a
    /// standby that had been away for an hour.
    @Test
    void whoeverNeverLeadsIsHeardAllTheSameWhereTheStoreDoesNotSayHowFarTheLeaderCame() {
        MemberTags never = new MemberTags(new TreeMap<>(Map.of("nofailover", true)));
        PeerReport slightlyAhead =
                new PeerReport.Answered(B, false, timeline(1), lsn(5001), never, false);
        PeerReport farAhead =
                new PeerReport.Answered(B, false, timeline(1), lsn(9_000_000), never, false);
        PeerReport later = new PeerReport.Answered(B, false, timeline(2), lsn(4000), never, false);
        Scene doubted = wiped(ago(60));
        assertThat(doubted.peers(slightlyAhead, standby(C, 1, 5000)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        for (PeerReport ahead : List.of(farAhead, later)) {
            Decision decision = doubted.peers(ahead, standby(C, 1, 5000)).decide();
            assertThat(decision.rule()).isEqualTo(RuleId.RACE_STORE_DOUBTED);
            assertThat(decision.because()).contains("b is not eligible, but is ahead");
        }
        Scene promised =
                doubted.config(config().synchronous(SynchronousMode.ON))
                        .peers(slightlyAhead, standby(C, 1, 5000));
        assertThat(promised.decide().rule()).isEqualTo(RuleId.RACE_STORE_DOUBTED);
    }

    @Test
    void aMajorityOfTheRecordedMembersMustAnswer() {
        Scene alone = wiped(ago(60)).peers(new PeerReport.Unreachable(B, "gone"));
        assertThat(alone.decide().rule()).isEqualTo(RuleId.RACE_STORE_DOUBTED);
        assertThat(alone.decide().because())
                .contains("1 of 3 recorded members respond, but 2 are needed; missing: b, c")
                .contains("failover key");
        assertThat(alone.peers(replayingPeer(C, 1, 5000)).decide().because())
                .as("nothing to compare yet")
                .contains("1 of 3 recorded members respond");
        assertThat(alone.peers(standby(C, 1, 5000)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(
                        wiped(ago(60))
                                .knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(60), A))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void inSynchronousModeNobodyWhoMayHaveAnAcknowledgedCommitIsLeftOut() {
        Scene one = wiped(ago(60)).peers(standby(C, 1, 5000));
        assertThat(one.config(config().synchronous(SynchronousMode.ON)).decide().because())
                .contains("2 of 3 recorded members respond, but 3 are needed; missing: b");
        assertThat(one.config(config().synchronous(SynchronousMode.ON).strict()).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        Scene both = wiped(ago(60)).peers(standby(B, 1, 5000), standby(C, 1, 5000));
        assertThat(both.config(config().synchronous(SynchronousMode.ON)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
    }

    @Test
    void whoRestoresASynchronousClusterLetsNobodyElseBeElectedFirst() {
        Decision restores =
                Scene.leading()
                        .initialization(new Initialization.Absent())
                        .config(config().synchronous(SynchronousMode.ON))
                        .operation(new ServerTask.Succeeded(ServerTask.TaskKind.PROVISION, ago(1)))
                        .decide();
        assertThat(restores.rule()).isEqualTo(RuleId.BOOTSTRAP_COMPLETE);
        assertThat(restores.plan())
                .containsSubsequence(
                        new Action.WriteSync(SyncState.leaderOnly(A)),
                        new Action.CompleteInitialization(SYSTEM));
    }

    @Test
    void theMostAdvancedOfThemWins() {
        Decision behind = wiped(ago(60)).peers(standby(C, 1, 5001)).decide();
        assertThat(behind.rule()).isEqualTo(RuleId.RACE_NOT_OURS);
        assertThat(behind.because()).contains("Wal position of c is ahead");
    }

    @Test
    void aStoreThatIsOlderThanTheRecordProvesNothing() {
        assertThat(outdated(ago(1)).decide().because())
                .contains("timeline 2, but timeline 3 is recorded");
        Scene late = outdated(ago(60));
        assertThat(late.decide().rule()).isEqualTo(RuleId.RACE_STORE_DOUBTED);
        assertThat(late.peers(standby(C, 3, 5000)).decide().rule())
                .isEqualTo(RuleId.RACE_WON_BY_RIGHT);
        assertThat(late.peers(standby(C, 4, 1)).decide().rule()).isEqualTo(RuleId.RACE_NOT_OURS);
    }

    /// It was away while another member led, and what that one acknowledged is on the others.
    @Test
    void aPrimaryThatOthersHaveLeftBehindDoesNotRepairAnEmptiedStore() {
        for (ConfigBuilder mode : List.of(config(), config().pause())) {
            Scene awake =
                    Scene.primaryWithoutLease()
                            .initialization(new Initialization.Absent())
                            .knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(1), A, B, C))
                            .config(mode);
            assertThat(awake.decide().plan()).contains(new Action.AcquireLease());
            Decision behind = awake.peers(standby(B, 9, 5000)).decide();
            assertThat(behind.plan()).doesNotContain(new Action.AcquireLease());
            assertThat(behind.because()).contains("b has followed a later leader");
            Decision unheard =
                    awake.peers()
                            .members(member(C, MemberState.RUNNING, MemberRole.REPLICA, 9))
                            .decide();
            assertThat(unheard.because()).contains("c has followed a later leader");
        }
    }

    /// Nobody would start it again before the pause ends.
    @Test
    void inPauseAnOldKeyStopsNoPrimary() {
        Decision decision =
                Scene.leading()
                        .lease(new LeaderLease.PreviousRun())
                        .knowledge(recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B))
                        .config(config().pause())
                        .decide();
        assertThat(decision.rule()).isEqualTo(RuleId.LEADER_KEY_DOUBTED);
        assertThat(decision.plan()).isEmpty();
    }

    @Test
    void aPinnedKeyOfAPreviousRunIsDeletedWhereAnotherOneWouldExpire() {
        Scene stale = outdated(ago(1)).lease(new LeaderLease.PreviousRun());
        Scene paused =
                Scene.following().lease(new LeaderLease.PreviousRun()).config(config().pause());

        for (Scene scene : List.of(stale, paused)) {
            assertThat(scene.decide().plan()).noneMatch(Action.DeletePinnedLock.class::isInstance);
            assertThat(scene.pinned().decide().plan())
                    .anyMatch(Action.DeletePinnedLock.class::isInstance);
        }
    }

    @Test
    void aKeyInAnOutdatedStoreMakesNoStandbyALeader() {
        Scene former = outdated(ago(1)).lease(new LeaderLease.PreviousRun());
        assertThat(former.decide().plan()).isEmpty();
        assertThat(former.knowledge(recorded(StaleDcsCheck.NONE, 3, null, A, B)).decide().rule())
                .isEqualTo(RuleId.LEADER_ADOPTS_FORMER_LIFE);
        assertThat(outdated(ago(1)).lease(new LeaderLease.Held(in(25))).decide().plan())
                .containsExactly(new Action.ReleaseLease("etcd was restored to an older state"));
        LocalKnowledge old = recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B);
        for (Decision decision :
                List.of(
                        Scene.leading().knowledge(old).decide(),
                        Scene.leading()
                                .lease(new LeaderLease.PreviousRun())
                                .knowledge(old)
                                .decide(),
                        Scene.leading()
                                .knowledge(old)
                                .operation(running(ServerTask.TaskKind.PROVISION))
                                .decide(),
                        Scene.leading()
                                .knowledge(old)
                                .operation(running(ServerTask.TaskKind.STOP))
                                .decide())) {
            assertThat(decision.rule()).isEqualTo(RuleId.LEADER_KEY_DOUBTED);
            assertThat(decision.plan())
                    .containsExactly(
                            new Action.Instance(new PostgresCommand.Stop(StopMode.IMMEDIATE)));
        }
    }

    /// Written once more, it passed for a key that was won since.
    @Test
    void aKeyOfFormerTimesIsNotRenewedWhateverElseIsDone() {
        LocalKnowledge old = recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B);
        for (Scene scene :
                List.of(
                        outdated(ago(1)).operation(running(ServerTask.TaskKind.STOP)),
                        Scene.leading().config(config().pause()),
                        Scene.leading().runMode(RunMode.SHUT_DOWN))) {
            assertThat(scene.lease(new LeaderLease.Held(in(25))).knowledge(old).decide().plan())
                    .isNotEmpty()
                    .doesNotContain(new Action.RenewLease());
        }
    }

    @Test
    void aPromotionLeavesRoomForThoseOfWhichNobodyHereHasHeard() {
        Scene elected =
                Scene.leading()
                        .initialization(new Initialization.Absent())
                        .directory(standbyData(1, 5000))
                        .process(answering(standbyStatus(1, 5000)));
        assertThat(elected.decide().plan())
                .contains(new Action.Instance(new PostgresCommand.Promote(timeline(2))));
        LocalKnowledge wiped =
                doubting(
                        recorded(StaleDcsCheck.WIPED, 3, ago(60), A, B, C).record(),
                        new LocalKnowledge.StaleDcsSuspicion(
                                StaleDcsCheck.WIPED, ago(60), 5, false, true, timeline(4)));
        assertThat(elected.knowledge(wiped).decide().plan())
                .contains(new Action.Instance(new PostgresCommand.Promote(timeline(14))));
    }

    @Test
    void aLockThatWasRequestedBeforeTheRestoreIsReleased() {
        Scene standby =
                Scene.leading()
                        .directory(standbyData(1, 5000))
                        .process(answering(standbyStatus(1, 5000)));
        assertThat(standby.knowledge(withNewLock(true)).decide().rule())
                .isEqualTo(RuleId.LEADER_PROMOTES);
        assertThat(standby.knowledge(withNewLock(false)).decide().plan())
                .containsExactly(new Action.ReleaseLease("etcd was restored to an older state"));
        assertThat(Scene.leading().process(down()).knowledge(withNewLock(false)).decide().plan())
                .containsExactly(new Action.ReleaseLease("etcd was restored to an older state"));
    }

    /// The leader key of the scene is newer than the restore.
    private static LocalKnowledge withNewLock(boolean isRequestedSince) {
        return doubting(
                recorded(StaleDcsCheck.OUTDATED, 3, ago(60), A, B, C).record(),
                new LocalKnowledge.StaleDcsSuspicion(
                        StaleDcsCheck.OUTDATED, ago(60), 5, false, isRequestedSince, null));
    }

    @Test
    void whoHasLedEverSinceGoesOnByItsOldKey() {
        LocalKnowledge led =
                doubting(
                        recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B).record(),
                        new LocalKnowledge.StaleDcsSuspicion(
                                StaleDcsCheck.OUTDATED, ago(1), 1_000, true, false, null));
        assertThat(Scene.leading().knowledge(led).decide().rule()).isEqualTo(RuleId.LEADER_STEADY);
    }

    /// What a former leader by an old key has is less than what is given up for it.
    @Test
    void nobodyIsRewoundOrReplacedForALeaderOfFormerTimes() {
        Scene former =
                Scene.rejoining()
                        .members(member(B, MemberState.RUNNING, MemberRole.PRIMARY, 2))
                        .history(historyTo(2))
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 1500))
                        .config(config().usePgRewind())
                        .knowledge(recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B));
        assertThat(former.decide().rule()).isEqualTo(RuleId.LEADER_NOT_READY);
        assertThat(former.decide().because()).startsWith("etcd was wiped or restored");
        assertThat(former.decide().plan())
                .contains(new Action.Instance(new PostgresCommand.StartAsStandby(null)));
        assertThat(former.knowledge(recorded(StaleDcsCheck.NONE, 3, null, A, B)).decide().rule())
                .isEqualTo(RuleId.REWIND_NEEDED);
        assertThat(
                        former.config(config().removeOnDivergence())
                                .knowledge(recorded(StaleDcsCheck.OUTDATED, 3, ago(1), A, B))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.LEADER_NOT_READY);
    }

    @Test
    void anOperatorOverrulesTheDoubtByNamingTheMember() {
        Scene named = wiped(ago(60)).failover(new FailoverRequest(null, "a", null, null, 60));
        assertThat(named.decide().rule()).isEqualTo(RuleId.REQUESTED_TAKES_OVER);
        assertThat(
                        wiped(ago(29))
                                .failover(new FailoverRequest(null, "a", null, null, 60))
                                .decide()
                                .rule())
                .as("a primary that the store does not show may still be within its term")
                .isEqualTo(RuleId.REQUESTED_AWAITED);
        assertThat(named.failover(new FailoverRequest("b", "a", null, null, 60)).decide().rule())
                .as("a switchover says nothing of the doubt")
                .isEqualTo(RuleId.RACE_STORE_DOUBTED);
    }

    @Test
    void aRunningPrimaryRepairsTheStoreAtOnce() {
        Scene primary =
                Scene.primaryWithoutLease()
                        .initialization(new Initialization.Absent())
                        .knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(0), A, B, C));
        assertThat(primary.decide().rule()).isEqualTo(RuleId.RACE_PRIMARY_CONTINUES);
    }

    /// It has only seen that others were there before the store was emptied.
    @Test
    void whoWasInNoClusterYetCreatesNoneInAnEmptiedStoreBesideThoseThatItHasSeen() {
        ClusterRecord before =
                new ClusterRecord(
                        null,
                        urls(A, B),
                        null,
                        null,
                        timeline(1),
                        90,
                        null,
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        Scene emptied =
                Scene.empty()
                        .uninitializedSince(ago(3600))
                        .knowledge(
                                doubting(
                                        before,
                                        new LocalKnowledge.StaleDcsSuspicion(
                                                StaleDcsCheck.WIPED,
                                                ago(60),
                                                0,
                                                false,
                                                false,
                                                null)));
        assertThat(emptied.decide().rule()).isEqualTo(RuleId.CLUSTER_RECORDED);
        assertThat(emptied.peers(new PeerReport.Unreachable(B, "gone")).decide().rule())
                .isEqualTo(RuleId.CLUSTER_RECORDED);
        assertThat(emptied.peers(new PeerReport.WithoutData(B)).decide().rule())
                .isEqualTo(RuleId.BOOTSTRAP_CLAIM);
        assertThat(
                        emptied.knowledge(doubting(before, LocalKnowledge.StaleDcsSuspicion.NONE))
                                .decide()
                                .rule())
                .as("one that is only new waits for nobody")
                .isEqualTo(RuleId.BOOTSTRAP_CLAIM);
    }

    @Test
    void whoIsCreatingAClusterGivesUpWhenAMemberWithDataComes() {
        Scene created =
                Scene.leaderless()
                        .initialization(new Initialization.InProgress(7))
                        .holdsInitialization()
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 100))
                        .process(down());
        assertThat(created.members().decide().rule()).isEqualTo(RuleId.BOOTSTRAP_TAKE_LEASE);
        assertThat(
                        created.members(member(B, MemberState.STOPPED, MemberRole.REPLICA, 1))
                                .decide()
                                .plan())
                .contains(new Action.AbandonInitialization());
        assertThat(
                        created.members(member(B, MemberState.STOPPED, MemberRole.UNINITIALIZED, 1))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.BOOTSTRAP_TAKE_LEASE);
    }

    /// A second primary would begin on the very timeline that the first one had.
    @Test
    void aStandbyOfARecordedClusterIsNeverStartedAsAFirstPrimary() {
        Scene held =
                Scene.leading()
                        .initialization(new Initialization.InProgress(7))
                        .directory(standbyData(1, 5000))
                        .process(answering(standbyStatus(1, 5000)));
        assertThat(held.decide().rule()).isEqualTo(RuleId.BOOTSTRAP_START);
        assertThat(held.knowledge(recorded(StaleDcsCheck.NONE, 1, null, A, B)).decide().rule())
                .isEqualTo(RuleId.LEADER_PROMOTES);
    }

    @Test
    void whoLostItsDataCreatesNoNewClusterBesideTheOneItKnew() {
        assertThat(withoutData().uninitializedSince(ago(3600)).decide().because())
                .contains("whether b still has data");
        assertThat(withoutData().peers(new PeerReport.WithoutData(B)).decide().rule())
                .as("it says itself that it has none")
                .isEqualTo(RuleId.BOOTSTRAP_CLAIM);
        assertThat(
                        withoutData()
                                .knowledge(recorded(StaleDcsCheck.WIPED, 1, ago(1), A))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.BOOTSTRAP_CLAIM);
    }

    /// Seed 14890: a node came while the cluster's only other member was down, and before that one
    /// was back the store was emptied.
    @Test
    void whoHasSeenAClusterThatNobodyLedCreatesNoneInItsPlace() {
        ClusterRecord seen =
                new ClusterRecord(
                        SYSTEM,
                        urls(A),
                        null,
                        null,
                        timeline(1),
                        0,
                        "{}",
                        new ClusterRecord.RecordedFailsafe(false, Duration.ofSeconds(30)),
                        ClusterRecord.LastLeaderState.EMPTY);
        LocalKnowledge.StaleDcsSuspicion suspicion =
                new LocalKnowledge.StaleDcsSuspicion(
                        StaleDcsCheck.WIPED, ago(60), 1_000, false, false, null);
        assertThat(withoutData().knowledge(doubting(seen, suspicion)).decide().because())
                .contains("whether the former leader still has data");
    }
}
