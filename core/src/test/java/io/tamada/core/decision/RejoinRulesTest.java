package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.AT_B;
import static io.tamada.core.Facts.B;
import static io.tamada.core.Facts.C;
import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.ago;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.historyTo;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.member;
import static io.tamada.core.Facts.notAnswering;
import static io.tamada.core.Facts.notStreaming;
import static io.tamada.core.Facts.primary;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.running;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.streamingFrom;
import static io.tamada.core.Facts.tags;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.member.MemberRole;
import io.tamada.core.member.MemberState;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.RecoveryProgress;
import io.tamada.core.postgres.RecoveryProgress.RecoveryProblem;
import io.tamada.core.postgres.ServerTask;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.rejoin.ProgressWatch;
import io.tamada.core.rejoin.RejoinState;
import io.tamada.core.rejoin.StandbyLag;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Stream, restore, rewind, re-clone: each rung is left when it does not get on, and none is
/// climbed that may not be.
class RejoinRulesTest {

    private static final RecoveryProgress QUIET = new RecoveryProgress(7, false, false, null);
    private static final PostgresCommand REPLACE = new PostgresCommand.WipeAndClone(B, AT_B);

    static RecoveryProgress gone() {
        return problem(RecoveryProblem.ProblemKind.WAL_REMOVED, "the WAL is gone");
    }

    private static RecoveryProgress problem(RecoveryProblem.ProblemKind kind, String reason) {
        return new RecoveryProgress(7, false, false, new RecoveryProblem(kind, reason));
    }

    /// What is remembered once the plan is done.
    private static RejoinState after(Decision decision) {
        return LoopMemory.fresh(ago(3600))
                .after(decision, true, NOW, Duration.ofSeconds(30))
                .rejoinState();
    }

    static RejoinState watching(String subject, long seconds) {
        return watching(subject, seconds, RejoinState.NONE);
    }

    private static RejoinState watching(String subject, long seconds, RejoinState rejoinState) {
        return rejoinState.withProgress(new ProgressWatch(subject, 7, ago(seconds)), null);
    }

    /// A standby that gets nothing from `b`, and is behind it.
    static Scene thirsty(RecoveryProgress recoveryProgress, long seconds) {
        return Scene.following()
                .process(answering(notStreaming(AT_B, 1, 4000)))
                .recoveryProgress(recoveryProgress)
                .rejoinState(watching(RejoinTracker.RECEIPT, seconds));
    }

    private static Scene unstartable(RecoveryProgress recoveryProgress) {
        return Scene.rejoining()
                .directory(standbyData(1, 4000))
                .recoveryProgress(recoveryProgress)
                .operation(failed(TaskKind.START_AS_STANDBY, 3));
    }

    private static Scene lagging() {
        return Scene.following()
                .config(config().rejoin(true, 100, 60))
                .process(answering(streamingFrom(AT_B, 1, 4000)))
                .recoveryProgress(QUIET)
                .rejoinState(RejoinState.NONE.withProgress(null, new StandbyLag(1000, ago(60))));
    }

    private static Scene diverged() {
        return Scene.rejoining()
                .members(member(B, MemberState.RUNNING, MemberRole.PRIMARY, 2))
                .history(historyTo(2))
                .directory(primaryData(ControlState.SHUT_DOWN, 1, 1500));
    }

    @Test
    void aStandbyWhoseWalIsGoneTakesItsTurnStopsAndIsClonedAgain() {
        Scene scene = thirsty(gone(), 10);
        Decision stop = scene.decide();
        assertThat(stop.rule()).isEqualTo(RuleId.STANDBY_STUCK);
        assertThat(stop.plan())
                .endsWith(
                        new Action.ClaimRebuild(),
                        new Action.Instance(new PostgresCommand.Stop(StopMode.FAST)));
        RejoinState rejoinState = after(stop);
        Decision copy =
                scene.rejoinState(rejoinState)
                        .process(down())
                        .directory(standbyData(1, 4000))
                        .decide();
        assertThat(copy.rule()).isEqualTo(RuleId.RECLONE_STANDBY);
        assertThat(copy.because()).contains("the WAL is gone");
        assertThat(copy.plan()).endsWith(new Action.ClaimRebuild(), new Action.Instance(REPLACE));
    }

    @Test
    void theArchiveGetsTheWholePatienceBeforeWalCountsAsGone() {
        RecoveryProgress archive =
                new RecoveryProgress(
                        7,
                        false,
                        true,
                        new RecoveryProblem(RecoveryProblem.ProblemKind.WAL_REMOVED, "gone"));
        assertThat(thirsty(archive, 299).decide().rule()).isEqualTo(RuleId.FOLLOWING);
        assertThat(thirsty(archive, 300).decide().rule()).isEqualTo(RuleId.STANDBY_STUCK);
    }

    /// Returns the starts of this agent and of its previous run, both without progress.
    private static List<Scene> starting(RecoveryProgress recoveryProgress, long seconds) {
        return List.of(
                Scene.rejoining()
                        .directory(standbyData(1, 4000))
                        .operation(running(TaskKind.START_AS_STANDBY))
                        .recoveryProgress(recoveryProgress)
                        .rejoinState(watching("start task", seconds)),
                Scene.following()
                        .process(notAnswering())
                        .recoveryProgress(recoveryProgress)
                        .rejoinState(watching(RejoinTracker.START, seconds)));
    }

    @Test
    void aStartThatLacksWalNamesTheCauseAndIsAbortedOnceForAReclone() {
        for (Scene scene : starting(gone(), 9)) {
            assertThat(commands(scene.decide())).isEmpty();
            assertThat(scene.decide().because()).isEqualTo("the WAL is gone");
        }
        for (Scene scene : starting(gone(), 10)) {
            Decision stop = scene.decide();
            assertThat(commands(stop))
                    .containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            Scene stopped = Scene.rejoining().directory(standbyData(1, 4000));
            stopped.recoveryProgress(QUIET).rejoinState(after(stop));
            assertThat(commands(stopped.decide())).containsExactly(REPLACE);

            Decision forbidden = stopped.config(config().rejoin(false, 0, 300)).decide();
            assertThat(forbidden.rule()).isEqualTo(RuleId.RECLONE_NOT_ALLOWED);
            assertThat(forbidden.because()).contains("the WAL is gone", "rebuild_standby is off");
            scene.rejoinState(watching("next start", 299, after(stop)));
            assertThat(commands(scene.decide())).isEmpty();
        }
    }

    @Test
    void aStartWhoseWalIsBeingFetchedIsInTheRestoreStage() {
        for (Scene scene : starting(new RecoveryProgress(7, false, true, gone().problem()), 299)) {
            assertThat(commands(scene.decide())).isEmpty();
            assertThat(after(scene.decide()).note())
                    .isEqualTo(new RejoinNote(RejoinStep.RESTORE, 1, "the WAL is gone"));
        }
    }

    @Test
    void aPasswordOrASlotIsNoReasonForANewCopyAndIsNamed() {
        Decision decision =
                thirsty(
                                problem(
                                        RecoveryProblem.ProblemKind.OTHER,
                                        "the role \"r\" is refused"),
                                9999)
                        .decide();
        assertThat(decision.rule()).isEqualTo(RuleId.FOLLOWING);
        assertThat(decision.because()).contains("not streaming").contains("\"r\" is refused");
    }

    @Test
    void aStandbyThatMayNotBeReplacedServesReadersOnAndSaysWhatToType() {
        RecoveryProgress formerPrimary =
                new RecoveryProgress(
                        7,
                        true,
                        false,
                        new RecoveryProblem(RecoveryProblem.ProblemKind.WAL_REMOVED, "gone"));
        Decision decision = thirsty(formerPrimary, 10).decide();
        assertThat(decision.rule()).isEqualTo(RuleId.STANDBY_HELD_UP);
        assertThat(decision.because()).contains("gone").contains("remove_data_directory");
        assertThat(commands(decision)).containsExactly(new PostgresCommand.Follow(AT_B));
        assertThat(
                        commands(
                                thirsty(formerPrimary, 10)
                                        .config(config().removeOnDivergence())
                                        .decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
    }

    @Test
    void aListedSynchronousStandbyIsNotReplacedAndItsTurnAsksTheLeaderToLeaveItOut() {
        SyncState listed = new SyncState("b", List.of("a"), 0);
        List<Scene> scenes =
                List.of(
                        thirsty(gone(), 10),
                        unstartable(problem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "torn")),
                        diverged().config(config().removeOnDivergence()),
                        ServerRequestRulesTest.reinitializing(false).process(down()),
                        ServerRequestRulesTest.reinitializing(false)
                                .process(down())
                                .config(config().pause()));
        for (Scene scene : scenes) {
            Decision waits = scene.sync(listed).decide();
            assertThat(waits.rule()).isEqualTo(RuleId.RECLONE_WAITS);
            assertThat(waits.because()).contains("synchronous standby");
            assertThat(commands(waits)).isEmpty();
            assertThat(waits.plan()).contains(new Action.ClaimRebuild());
            assertThat(commands(scene.sync(new SyncState("b", List.of(), 0)).decide()))
                    .as("taken off the list")
                    .hasSize(1);
            assertThat(scene.sync(listed).rebuilding(C).decide().plan())
                    .as("not its turn: nothing is asked")
                    .doesNotContain(new Action.ClaimRebuild());
        }
    }

    @Test
    void aSynchronousStandbyThatStreamsFarBehindIsNotReplaced() {
        assertThat(lagging().sync(new SyncState("b", List.of("a"), 0)).decide().rule())
                .isEqualTo(RuleId.STANDBY_HELD_UP);
    }

    @Test
    void anEmptyDirectoryIsFilledWhenTheMemberIsNotListedAnyMore() {
        Scene scene = Scene.following().directory(new DataDirectory.Empty()).process(down());
        assertThat(commands(scene.sync(new SyncState("b", List.of("a"), 0)).decide())).isEmpty();
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RECLONE_WAITS);
        assertThat(commands(scene.sync(new SyncState("b", List.of(), 0)).decide())).hasSize(1);
    }

    @Test
    void aListedStandbyIsNotRestoredWithoutALeaderUntilSynchronousModeIsOff() {
        Scene scene =
                Scene.following()
                        .lease(new LeaderLease.Vacant())
                        .directory(new DataDirectory.Empty())
                        .process(down())
                        .sync(new SyncState("b", List.of("a"), 0))
                        .config(
                                config().copiesWithoutLeader()
                                        .synchronous(SynchronousMode.ON)
                                        .strict());
        assertThat(commands(scene.decide())).isEmpty();
        assertThat(scene.decide().because()).contains("turn synchronous_mode off");
        assertThat(commands(scene.sync(new SyncState("a", List.of("b"), 0)).decide()))
                .as("it led, and would be trusted to have everything")
                .isEmpty();
        assertThat(commands(scene.config(config().copiesWithoutLeader()).decide()))
                .containsExactly(new PostgresCommand.CopyWithoutLeader());
    }

    @Test
    void onlyOneMemberAtATimeReplacesItsData() {
        Decision waits = thirsty(gone(), 10).rebuilding(C).decide();
        assertThat(waits.rule()).isEqualTo(RuleId.RECLONE_WAITS);
        assertThat(waits.because()).contains("c is being re-cloned");
        assertThat(commands(waits)).isEmpty();
        assertThat(
                        commands(
                                diverged()
                                        .config(config().removeOnDivergence())
                                        .rebuilding(C)
                                        .decide()))
                .isEmpty();
        assertThat(
                        commands(
                                diverged()
                                        .config(config().removeOnDivergence())
                                        .rebuilding(A)
                                        .decide()))
                .containsExactly(REPLACE);
    }

    @Test
    void nothingIsReplacedWhileTheLeaderIsBehindTheHistoryOfTheCluster() {
        Scene scene =
                thirsty(gone(), 10)
                        .history(historyTo(2))
                        .process(answering(notStreaming(AT_B, 1, 900)));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RECLONE_WAITS);
    }

    @Test
    void theTurnIsGivenBackWhenTheCopyStreams() {
        assertThat(Scene.following().rebuilding(A).decide().plan())
                .contains(new Action.ReleaseRebuild());
        assertThat(Scene.following().rebuilding(C).decide().plan())
                .doesNotContain(new Action.ReleaseRebuild());
    }

    @Test
    void theTurnIsKeptWhileTheNewCopyMayComeToStream() {
        List<Scene> scenes =
                List.of(
                        Scene.rejoining().operation(running(TaskKind.CLONE)),
                        Scene.rejoining().operation(running(TaskKind.START_AS_STANDBY)),
                        Scene.rejoining(),
                        Scene.following().directory(new DataDirectory.Empty()).process(down()),
                        Scene.following()
                                .process(notAnswering())
                                .rejoinState(watching(RejoinTracker.START, 9)),
                        thirsty(QUIET, 9),
                        unstartable(problem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "torn")));
        for (Scene scene : scenes) {
            assertThat(scene.rebuilding(A).decide().plan())
                    .as(scene.decide().toString())
                    .doesNotContain(new Action.ReleaseRebuild());
        }
    }

    @Test
    void theTurnIsGivenBackWhereNoCopyIsMadeNorMayComeToStream() {
        RecoveryProgress torn = problem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "torn");
        RejoinState spent =
                RejoinState.NONE
                        .afterCopy(NOW)
                        .afterCopy(NOW.plus(Duration.ofMinutes(1)))
                        .afterCopy(NOW.plus(Duration.ofMinutes(2)));
        List<Scene> scenes =
                List.of(
                        // The copy fails, before or after the old data were moved away.
                        unstartable(torn)
                                .rejoinState(RejoinState.NONE.withUnrecoverable("gone"))
                                .operation(justFailed(TaskKind.CLONE, 2)),
                        ServerRequestRulesTest.reinitializing(false)
                                .process(down())
                                .operation(justFailed(TaskKind.CLONE, 2)),
                        Scene.following()
                                .directory(new DataDirectory.Empty())
                                .process(down())
                                .operation(justFailed(TaskKind.CLONE, 2)),
                        // Too many copies; a server that does not start for another reason.
                        unstartable(torn)
                                .rejoinState(spent)
                                .operation(justFailed(TaskKind.START_AS_STANDBY, 3)),
                        thirsty(gone(), 10).rejoinState(watching(RejoinTracker.RECEIPT, 10, spent)),
                        unstartable(problem(RecoveryProblem.ProblemKind.OTHER, "port in use")),
                        // It does not stream: by its tag, or for want of a password.
                        Scene.following()
                                .tags(tags("nostream", true))
                                .process(answering(standbyStatus(1, 4000))),
                        thirsty(
                                problem(RecoveryProblem.ProblemKind.OTHER, "the role is refused"),
                                9999),
                        Scene.following().config(config().pause()));
        for (Scene scene : scenes) {
            assertThat(scene.decide().plan()).doesNotContain(new Action.ReleaseRebuild());
            Decision decision = scene.rebuilding(A).decide();
            assertThat(decision.plan())
                    .as(decision.toString())
                    .endsWith(new Action.ReleaseRebuild())
                    .doesNotContain(new Action.ClaimRebuild());
        }
    }

    @Test
    void theNextAttemptTakesTheTurnAnew() {
        Scene scene = unstartable(QUIET).rejoinState(RejoinState.NONE.withUnrecoverable("gone"));
        Decision again = scene.operation(failed(TaskKind.CLONE, 2)).decide();
        assertThat(again.plan()).endsWith(new Action.ClaimRebuild(), new Action.Instance(REPLACE));
    }

    @Test
    void aLagBeyondTheSettingIsAReasonAlsoWhileItStreams() {
        Scene lagging = lagging();
        assertThat(lagging.decide().rule()).isEqualTo(RuleId.STANDBY_STUCK);
        assertThat(
                        lagging.rejoinState(
                                        RejoinState.NONE.withProgress(
                                                null, new StandbyLag(1000, ago(59))))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.FOLLOWING);
    }

    @Test
    void aStandbyThatGetsNothingForNoKnownReasonIsStartedAnewTwiceAndThenReplaced() {
        assertThat(thirsty(QUIET, 299).decide().rule()).isEqualTo(RuleId.FOLLOWING);
        Scene scene = thirsty(QUIET, 300);
        Decision anew = scene.decide();
        assertThat(anew.rule()).isEqualTo(RuleId.STANDBY_GETS_NOTHING);
        RejoinState rejoinState = after(anew);
        assertThat(rejoinState.stalls()).isEqualTo(1);
        assertThat(rejoinState.progress()).isNull();
        assertThat(
                        scene.rejoinState(watching(RejoinTracker.RECEIPT, 300).withStalls(2))
                                .decide()
                                .rule())
                .isEqualTo(RuleId.STANDBY_STUCK);
    }

    /// Seed 2262 of the simulator: it was the only member with everything, and nobody could lead.
    @Test
    void aStartOfAnEarlierLifeThatDoesNotGetOnIsCalledOffAlsoWhereNobodyLeads() {
        Scene scene =
                Scene.leaderless()
                        .process(notAnswering())
                        .directory(standbyData(1, 4000))
                        .recoveryProgress(QUIET);
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RACE_SERVER_NOT_READY);
        Decision late = scene.rejoinState(watching(RejoinTracker.START, 300)).decide();
        assertThat(late.rule()).isEqualTo(RuleId.OPERATION_STALLED);
        assertThat(commands(late)).containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
    }

    /// Seed 3761 of the simulator: the leader was the only one who might lead, and waited for ever.
    /// A server that has been in production is left in peace: it may only be busy.
    @Test
    void soIsOneOfTheLeaderButNoServerThatClientsMayBeIn() {
        Scene scene =
                Scene.leading()
                        .members(primary(A))
                        .process(notAnswering())
                        .recoveryProgress(QUIET)
                        .primaryDownSince(ago(400))
                        .rejoinState(watching(RejoinTracker.START, 300));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.LEADER_SERVER_SILENT);
        scene.directory(primaryData(ControlState.SHUTTING_DOWN, 1, 4000));
        assertThat(scene.decide().rule())
                .as("a shutdown checkpoint")
                .isEqualTo(RuleId.LEADER_SERVER_SILENT);
        scene.directory(primaryData(ControlState.IN_CRASH_RECOVERY, 1, 4000));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.OPERATION_STALLED);
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
        assertThat(scene.rejoinState(watching(RejoinTracker.START, 299)).decide().rule())
                .isEqualTo(RuleId.LEADER_SERVER_SILENT);
    }

    @Test
    void anOperationWithoutProgressIsCalledOffAndOneThatMovesIsLeftAlone() {
        for (TaskKind kind :
                new TaskKind[] {TaskKind.START_AS_STANDBY, TaskKind.CLONE, TaskKind.REWIND}) {
            ServerTask task = running(kind);
            Scene scene = Scene.rejoining().operation(task).recoveryProgress(QUIET);
            RejoinState rejoinState =
                    RejoinTracker.seen(
                            RejoinState.NONE, null, scene.observation().postgres(), 0, ago(300));
            assertThat(scene.rejoinState(rejoinState).decide().rule())
                    .isEqualTo(RuleId.OPERATION_STALLED);
            assertThat(commands(scene.rejoinState(rejoinState).decide()))
                    .containsExactly(new PostgresCommand.Stop(StopMode.IMMEDIATE));
            RejoinState moved =
                    RejoinTracker.seen(
                            rejoinState,
                            null,
                            scene.recoveryProgress(new RecoveryProgress(8, false, false, null))
                                    .observation()
                                    .postgres(),
                            0,
                            ago(1));
            assertThat(commands(scene.rejoinState(moved).decide())).isEmpty();
            assertThat(
                            commands(
                                            scene.rejoinState(rejoinState)
                                                    .lease(new LeaderLease.Vacant())
                                                    .decide())
                                    .isEmpty())
                    .as("nobody leads: it may be the best there is, but a start is made again")
                    .isEqualTo(kind != TaskKind.START_AS_STANDBY);
        }
    }

    @Test
    void aServerThatSomebodyElseStartedIsStartedAnewWhenItDoesNotGetOn() {
        Scene scene = Scene.following().process(notAnswering()).recoveryProgress(QUIET);
        assertThat(scene.rejoinState(watching(RejoinTracker.START, 299)).decide().rule())
                .isEqualTo(RuleId.STANDBY_NOT_READY);
        assertThat(scene.rejoinState(watching(RejoinTracker.START, 300)).decide().rule())
                .isEqualTo(RuleId.STANDBY_GETS_NOTHING);
    }

    @Test
    void aStandbyWhoseRecoveryFailsIsReplacedAndOneWithAWrongParameterIsNot() {
        Decision damaged =
                unstartable(problem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "a page is torn"))
                        .decide();
        assertThat(damaged.rule()).isEqualTo(RuleId.RECLONE_STANDBY);
        assertThat(damaged.because()).contains("a page is torn");
        Scene wrong = unstartable(problem(RecoveryProblem.ProblemKind.OTHER, "port in use"));
        assertThat(wrong.decide().rule()).isEqualTo(RuleId.START_FAILS);
        assertThat(commands(wrong.decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(AT_B));
        assertThat(unstartable(QUIET).rejoinState(RejoinState.NONE.withStalls(2)).decide().rule())
                .isEqualTo(RuleId.RECLONE_STANDBY);
    }

    @Test
    void aFormerPrimaryThatDoesNotStartIsKeptAndTriedAgainNowAndThen() {
        RecoveryProgress recoveryProgress =
                new RecoveryProgress(
                        7,
                        true,
                        false,
                        new RecoveryProblem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "torn"));
        Scene scene =
                unstartable(recoveryProgress).operation(justFailed(TaskKind.START_AS_STANDBY, 3));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RECLONE_NOT_ALLOWED);
        assertThat(commands(scene.decide())).isEmpty();
        assertThat(commands(unstartable(recoveryProgress).decide()))
                .containsExactly(new PostgresCommand.StartAsStandby(AT_B));
    }

    @Test
    void theThirdNewCopyInARowThatDoesNotStartIsNotReplacedByAnother() {
        Scene scene =
                unstartable(problem(RecoveryProblem.ProblemKind.RECOVERY_FAILS, "torn"))
                        .operation(justFailed(TaskKind.START_AS_STANDBY, 3));
        RejoinState rejoinState =
                RejoinState.NONE.afterCopy(NOW).afterCopy(NOW.plus(Duration.ofMinutes(1)));
        assertThat(scene.rejoinState(rejoinState).decide().rule())
                .isEqualTo(RuleId.RECLONE_STANDBY);
        scene.rejoinState(rejoinState.afterCopy(NOW.plus(Duration.ofMinutes(2))));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.RECLONE_NOT_ALLOWED);
        assertThat(scene.decide().because()).contains("never started streaming");
    }

    @Test
    void rewindingThatFailsThreeTimesStopsWithItsReasonAndIsTriedAgainNowAndThen() {
        Scene scene = diverged().config(config().usePgRewind());
        assertThat(commands(scene.operation(failed(TaskKind.REWIND, 2)).decide()))
                .containsExactly(new PostgresCommand.Rewind(B, AT_B));
        Decision spent = scene.operation(justFailed(TaskKind.REWIND, 3)).decide();
        assertThat(spent.rule()).isEqualTo(RuleId.REWIND_SPENT);
        assertThat(spent.because())
                .startsWith("no luck")
                .contains("tamada node reinit --member a.", "mv DATA_DIR");
        assertThat(commands(spent)).isEmpty();
        assertThat(commands(scene.operation(failed(TaskKind.REWIND, 3)).decide()))
                .containsExactly(new PostgresCommand.Rewind(B, AT_B));
    }

    @Test
    void aCopyThatFailsDoesNotBringTheSpentRewindBack() {
        Scene scene =
                diverged()
                        .config(config().usePgRewind().removeOnRewindFailure())
                        .operation(failed(TaskKind.REWIND, 3));
        RejoinState rejoinState =
                RejoinTracker.seen(
                        RejoinState.NONE,
                        scene.observation().view(),
                        scene.observation().postgres(),
                        0,
                        NOW);
        assertThat(rejoinState.rewindsExhaustedOn()).isEqualTo(timeline(2));
        assertThat(
                        commands(
                                scene.rejoinState(rejoinState)
                                        .operation(failed(TaskKind.CLONE, 2))
                                        .decide()))
                .containsExactly(REPLACE);
        assertThat(
                        commands(
                                scene.members(member(B, MemberState.RUNNING, MemberRole.PRIMARY, 3))
                                        .history(historyTo(3))
                                        .decide()))
                .as("another timeline is another chance")
                .containsExactly(new PostgresCommand.Rewind(B, AT_B));
    }

    @Test
    void anInterruptedRewindStopsTooWhenItIsSpent() {
        Scene scene =
                diverged()
                        .config(config().usePgRewind())
                        .directory(new DataDirectory.Interrupted("rewind"))
                        .operation(justFailed(TaskKind.REWIND, 3));
        assertThat(scene.decide().rule()).isEqualTo(RuleId.REWIND_SPENT);
    }

    @Test
    void streamingEndsTheClimbAndANewCopyIsAFreshOne() {
        RejoinState rejoinState =
                RejoinState.NONE
                        .withStalls(2)
                        .withUnrecoverable("no")
                        .withRewindsExhaustedOn(timeline(2));
        RejoinState arrived =
                RejoinTracker.seen(
                        rejoinState, null, Scene.following().observation().postgres(), 0, NOW);
        assertThat(arrived).isEqualTo(RejoinState.NONE);
        LocalPostgres copy =
                Scene.rejoining()
                        .operation(new ServerTask.Succeeded(TaskKind.CLONE, NOW))
                        .observation()
                        .postgres();
        RejoinState copied = RejoinTracker.seen(rejoinState, null, copy, 0, NOW);
        assertThat(copied.unrecoverable()).isNull();
        assertThat(copied.copies().inARow()).isEqualTo(1);
        assertThat(RejoinTracker.seen(copied, null, copy, 0, NOW))
                .as("seen once more it is the same copy")
                .isEqualTo(copied);
    }

    @Test
    void theRungAndItsReasonAreTold() {
        assertThat(step(Scene.following())).isNull();
        assertThat(step(thirsty(QUIET, 1))).isEqualTo(RejoinStep.STREAM);
        assertThat(
                        step(
                                thirsty(
                                        new RecoveryProgress(
                                                7,
                                                false,
                                                true,
                                                new RecoveryProblem(
                                                        RecoveryProblem.ProblemKind.WAL_REMOVED,
                                                        "gone")),
                                        1)))
                .isEqualTo(RejoinStep.RESTORE);
        assertThat(step(diverged().config(config().usePgRewind()))).isEqualTo(RejoinStep.REWIND);
        assertThat(step(diverged())).isEqualTo(RejoinStep.STOPPED);
        assertThat(step(Scene.following().directory(new DataDirectory.Empty()).process(down())))
                .isEqualTo(RejoinStep.RECLONE);
        assertThat(step(Scene.rejoining().members(primary(B)))).isEqualTo(RejoinStep.STREAM);
    }

    private static @Nullable RejoinStep step(Scene scene) {
        Decision decision = scene.decide();
        var note = after(decision).note();
        if (note != null) {
            assertThat(Objects.requireNonNull(note).reason()).isEqualTo(decision.because());
        }
        return note == null ? null : note.step();
    }

    @Test
    void aMemberThatHasComeToLeadGivesItsTurnBack() {
        assertThat(Scene.leading().rebuilding(A).decide().plan())
                .contains(new Action.ReleaseRebuild());
        assertThat(Scene.leading().rebuilding(B).decide().plan())
                .doesNotContain(new Action.ReleaseRebuild());
    }
}
