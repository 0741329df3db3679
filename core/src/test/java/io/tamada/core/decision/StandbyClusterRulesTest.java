package io.tamada.core.decision;

import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.REMOTE;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.lsn;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.FailoverRequest;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.RemoteSource;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.wal.Timeline;
import io.tamada.core.wal.TimelineHistory;
import java.util.List;
import org.junit.jupiter.api.Test;

class StandbyClusterRulesTest {

    /// Holds the lease of a standby cluster, and its server is a standby of another member still.
    static Scene leading() {
        return Scene.leading()
                .config(config().standbyCluster())
                .directory(standbyData(1, 5000))
                .process(answering(standbyStatus(1, 5000)));
    }

    private static MemberRole role(Decision decision) {
        for (Action action : decision.plan()) {
            if (action instanceof Action.PublishMember(var member)) {
                return member.role();
            }
        }
        throw new AssertionError("nothing is published: " + decision);
    }

    @Test
    void theLeaderFollowsTheOtherClusterAndIsNotPromoted() {
        assertThat(commands(leading().decide()))
                .as("before the other one was asked whose history it has")
                .doesNotContain(new PostgresCommand.Follow(REMOTE));
        assertThat(
                        commands(
                                leading()
                                        .recoveryProgress(
                                                beside(RecoveryProgress.RemotePrimary.UNREACHABLE))
                                        .decide()))
                .as("it does not answer")
                .doesNotContain(new PostgresCommand.Follow(REMOTE));
        Decision decision =
                leading()
                        .recoveryProgress(beside(RecoveryProgress.RemotePrimary.UNKNOWN_TIMELINE))
                        .decide();
        assertThat(decision.rule()).isEqualTo(RuleId.STANDBY_LEADER_FOLLOWS);
        assertThat(commands(decision)).contains(new PostgresCommand.Follow(REMOTE));
        assertThat(decision.plan()).startsWith(new Action.RenewLease());
        assertThat(role(decision)).isEqualTo(MemberRole.STANDBY_LEADER);
    }

    @Test
    void withAnArchiveAloneTheFirstInstanceIsMadeByAMethodThatNeedsNoServer() {
        RemoteSource archive =
                new RemoteSource(null, 5432, null, List.of("wal_g"), "fetch %f %p", null, null);
        Scene empty = Scene.empty().holdsInitialization();
        assertThat(commands(empty.config(config().remote(archive).copiesWithoutLeader()).decide()))
                .containsExactly(new PostgresCommand.CopyWithoutLeader());
        Decision none = empty.config(config().remote(archive)).decide();
        assertThat(none.rule()).isEqualTo(RuleId.BOOTSTRAP_FAILED);
        assertThat(none.because()).contains("create_replica_methods");
    }

    @Test
    void aPrimaryWhoseClusterIsToFollowAnotherOneStepsDownAndStartsAsAStandby() {
        Scene scene = Scene.leading().config(config().standbyCluster().usePgRewind());
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
        scene.directory(primaryData(ControlState.SHUT_DOWN, 1, 5000)).process(down());
        assertThat(commands(scene.decide())).as("before the other one was asked").isEmpty();
        scene.recoveryProgress(beside(RecoveryProgress.RemotePrimary.UNREACHABLE));
        assertThat(commands(scene.decide()))
                .as("nothing is streamed from somebody whose history is not known")
                .containsExactly(new PostgresCommand.StartAsStandby(null));
        scene.recoveryProgress(beside(RecoveryProgress.RemotePrimary.UNKNOWN_TIMELINE));
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(REMOTE));
    }

    /// Beside a cluster that has left timeline 1 there.
    static RecoveryProgress beside(long switched) {
        return beside(promoted(2, switched));
    }

    static RecoveryProgress beside(RecoveryProgress.RemotePrimary remote) {
        return new RecoveryProgress(7, true, false, null, remote);
    }

    /// @param switched where the other cluster's primary began its timeline.
    private static RecoveryProgress.RemotePrimary promoted(int timeline, long switched) {
        return new RecoveryProgress.RemotePrimary(
                new Timeline(timeline),
                new TimelineHistory(
                        List.of(
                                new TimelineHistory.Entry(
                                        new Timeline(timeline - 1),
                                        lsn(switched),
                                        "",
                                        null,
                                        null))));
    }

    @Test
    void aSiteThatHasGoneOnByItselfIsRewoundBeforeItFollows() {
        Scene scene =
                Scene.leading()
                        .config(config().standbyCluster().usePgRewind())
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 5000))
                        .process(down());
        assertThat(commands(scene.recoveryProgress(beside(promoted(2, 4000))).decide()))
                .containsExactly(new PostgresCommand.Rewind(BootstrapRules.REMOTE, REMOTE));
        assertThat(commands(scene.recoveryProgress(beside(promoted(2, 6000))).decide()))
                .as("the other one has all that was written here")
                .containsExactly(new PostgresCommand.StartAsStandby(REMOTE));
        Decision forked =
                scene.recoveryProgress(
                                beside(
                                        new RecoveryProgress.RemotePrimary(
                                                new Timeline(1), TimelineHistory.EMPTY)))
                        .decide();
        assertThat(forked.rule()).isEqualTo(RuleId.REWIND_NOT_ALLOWED);
        assertThat(commands(forked)).as("nothing may mix the two").isEmpty();
    }

    /// The response of the remote cluster is forgotten while the server stops for a rewind.
    @Test
    void aStoppedStandbyStartsOnlyAfterTheRemoteClusterWasQueried() {
        Scene scene =
                Scene.leading()
                        .config(config().standbyCluster().usePgRewind())
                        .directory(standbyData(1, 5000))
                        .process(down());
        assertThat(commands(scene.decide())).isEmpty();
        assertThat(commands(scene.recoveryProgress(beside(4000)).decide()))
                .containsExactly(new PostgresCommand.Rewind(BootstrapRules.REMOTE, REMOTE));
        assertThat(
                        commands(
                                scene.recoveryProgress(
                                                beside(RecoveryProgress.RemotePrimary.UNREACHABLE))
                                        .decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(REMOTE));
    }

    @Test
    void aRewindThatWasInterruptedGoesOnThoughNobodyLeadsTheSite() {
        Scene scene =
                Scene.leaderless()
                        .config(config().standbyCluster().usePgRewind())
                        .directory(new DataDirectory.Interrupted("rewind"))
                        .process(down());
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.Rewind(BootstrapRules.REMOTE, REMOTE));
        scene.operation(justFailed(ServerTask.TaskKind.REWIND, 2));
        assertThat(commands(scene.decide())).as("after a pause").isEmpty();
    }

    /// The leader is on timeline 1, and this member has been on the next.
    @Test
    void aReplicaOnAHigherTimelineWaitsOnlyForALeaderThatMayStillGetThere() {
        Scene scene =
                Scene.rejoining()
                        .config(config().standbyCluster().usePgRewind())
                        .members(member(B, MemberState.RUNNING, MemberRole.STANDBY_LEADER, 1))
                        .directory(standbyData(2, 5000));
        for (RecoveryProgress.RemotePrimary ahead :
                List.of(RecoveryProgress.RemotePrimary.UNREACHABLE, promoted(2, 4000))) {
            assertThat(scene.recoveryProgress(beside(ahead)).decide().rule())
                    .as(ahead.toString())
                    .isEqualTo(RuleId.REJOIN_AWAITS_LEADER);
        }
        for (RecoveryProgress.RemotePrimary other :
                List.of(
                        RecoveryProgress.RemotePrimary.UNKNOWN_TIMELINE,
                        new RecoveryProgress.RemotePrimary(
                                new Timeline(1), TimelineHistory.EMPTY))) {
            assertThat(commands(scene.recoveryProgress(beside(other)).decide()))
                    .as(other.toString())
                    .hasAtLeastOneElementOfType(PostgresCommand.Rewind.class);
        }
    }

    @Test
    void aStandbyThatComesToLeadWithWalOfItsOwnSiteIsStoppedToBeRewound() {
        Scene scene =
                leading()
                        .config(config().standbyCluster().usePgRewind())
                        .recoveryProgress(beside(promoted(2, 4000)));
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
    }

    @Test
    void theLeaderSaysWhyItGetsNothing() {
        RecoveryProblem problem =
                new RecoveryProblem(RecoveryProblem.ProblemKind.WAL_REMOVED, "the WAL is gone");
        Scene scene = leading().recoveryProgress(new RecoveryProgress(7, true, false, problem));
        assertThat(scene.decide().because()).contains("not streaming yet: the WAL is gone");
    }

    @Test
    void theFirstMemberCopiesTheOtherCluster() {
        Scene scene = Scene.empty().holdsInitialization().config(config().standbyCluster());
        assertThat(commands(scene.decide()).getFirst())
                .isInstanceOfSatisfying(
                        PostgresCommand.Clone.class,
                        clone -> {
                            assertThat(clone.upstream()).isEqualTo(REMOTE);
                            assertThat(clone.slotOn()).isNull();
                        });
        scene.directory(new DataDirectory.Interrupted("clone"));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.BOOTSTRAP_FROM_REMOTE);

        scene.directory(standbyData(1, 5000));
        assertThat(scene.decide().plan()).contains(new Action.AcquireLease());
        scene.lease(new LeaderLease.Held(in(25))).recoveryProgress(beside(6000));
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(REMOTE));
        scene.process(answering(standbyStatus(1, 5000)));
        assertThat(scene.decide().plan()).contains(new Action.CompleteInitialization(SYSTEM));
    }

    @Test
    void withTheSettingTakenAwayTheLeaderIsPromoted() {
        assertThat(commands(leading().config(config()).decide()))
                .hasAtLeastOneElementOfType(PostgresCommand.Promote.class);
    }

    @Test
    void theOthersFollowTheStandbyLeader() {
        Scene scene =
                Scene.following()
                        .config(config().standbyCluster())
                        .members(member(B, MemberState.RUNNING, MemberRole.STANDBY_LEADER, 1))
                        .directory(new DataDirectory.Empty())
                        .process(down());
        assertThat(commands(scene.decide())).containsExactly(new PostgresCommand.Clone(B, AT_B));
    }

    @Test
    void inPauseTheLeaderKeepsItsKeyThoughItsServerIsAStandby() {
        assertThat(leading().config(config().standbyCluster().pause()).decide().rule())
                .isEqualTo(RuleId.PAUSED_LEADER);
    }

    @Test
    void aSwitchoverOnlyMovesTheKey() {
        Scene scene =
                SwitchoverRulesTest.asked(null)
                        .config(config().standbyCluster())
                        .directory(standbyData(1, 5000))
                        .process(answering(standbyStatus(1, 5000)));
        assertThat(scene.decide().plan()).singleElement().isInstanceOf(Action.ReleaseLease.class);
    }

    @Test
    void aSwitchoverFromAnotherLeaderIsDoneWhenThisOneLeads() {
        Decision decision =
                leading().failover(new FailoverRequest("b", null, null, null, 9)).decide();
        assertThat(decision.rule()).isEqualTo(RuleId.SWITCHOVER_CLEARED);
        assertThat(decision.plan()).contains(new Action.ClearFailover(9));
    }

    @Test
    void whatIsNotInitialisedYetIsNotABootstrapOfItsOwn() {
        Scene scene = leading().initialization(new Initialization.InProgress(7));
        assertThat(commands(scene.decide())).isEqualTo(List.of());
        assertThat(scene.decide().rule()).isEqualTo(RuleId.BOOTSTRAP_COMPLETE);
    }

    @Test
    void divergenceIsFoundAlthoughTheOtherClusterHasSkippedTimelines() {
        var remote =
                new RecoveryProgress.RemotePrimary(new Timeline(27), promoted(2, 4000).history());
        Scene scene =
                Scene.leading()
                        .config(config().standbyCluster().usePgRewind())
                        .process(down())
                        .recoveryProgress(beside(remote));
        for (int timeline : List.of(1, 2)) {
            assertThat(commands(scene.directory(standbyData(timeline, 5000)).decide()))
                    .containsExactly(new PostgresCommand.Rewind(BootstrapRules.REMOTE, REMOTE));
        }
        assertThat(commands(scene.directory(standbyData(1, 3000)).decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(REMOTE));
    }
}
