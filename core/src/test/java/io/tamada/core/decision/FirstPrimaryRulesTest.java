package io.tamada.core.decision;

import static io.tamada.core.Facts.A;
import static io.tamada.core.Facts.SYSTEM;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.config;
import static io.tamada.core.Facts.control;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.in;
import static io.tamada.core.Facts.justFailed;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.succeeded;
import static io.tamada.core.Facts.timeline;
import static io.tamada.core.SyncFacts.gated;
import static io.tamada.core.decision.Plan.commands;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.Scene;
import io.tamada.core.cluster.Initialization;
import io.tamada.core.cluster.SyncState;
import io.tamada.core.cluster.SynchronousMode;
import io.tamada.core.lease.LeaderLease;
import io.tamada.core.postgres.ClientAdmission;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.DataDirectory.BootstrapStage;
import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.ServerTask.TaskKind;
import io.tamada.core.postgres.StandbyNames;
import io.tamada.core.postgres.StopMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Until the `initialize` key names a cluster another member may begin one of its own: nobody is
/// promised anything before.
class FirstPrimaryRulesTest {

    private static final PostgresCommand BEHIND_THE_GATE =
            new PostgresCommand.SetSynchronousStandbys(StandbyNames.NONE, ClientAdmission.SHUT);
    private static final PostgresCommand START = new PostgresCommand.StartAsPrimary();
    private static final Action COMPLETE = new Action.CompleteInitialization(SYSTEM);
    private static final Action PROVISION = new Action.Instance(new PostgresCommand.Provision());

    private static Scene bootstrapping() {
        return Scene.empty()
                .holdsInitialization()
                .directory(primaryData(ControlState.SHUT_DOWN, 1, 100));
    }

    private static Scene promoting() {
        return Scene.leading().process(answering(standbyStatus(1, 5000)));
    }

    private static Scene leadingWithoutKey() {
        return Scene.leading().initialization(new Initialization.Absent());
    }

    @Test
    void theFirstInstanceTakesTheLeaseStartsIsProvisionedAndCompletesTheCluster() {
        Scene scene = bootstrapping();
        assertThat(scene.decide().plan()).contains(new Action.AcquireLease());
        scene.lease(new LeaderLease.Held(in(25)));
        assertThat(commands(scene.decide())).containsExactly(BEHIND_THE_GATE, START);
        scene.process(answering(primaryStatus(1, 200)));
        assertThat(commands(scene.decide())).containsExactly(new PostgresCommand.Provision());
        scene.operation(succeeded(TaskKind.PROVISION)).noConfigInStore();
        assertThat(scene.decide().plan())
                .containsSequence(new Action.RenewLease(), new Action.CreateConfig(), COMPLETE);
    }

    @Test
    void clientsComeInWhenTheClusterIsInTheStore() {
        Decision decision = Scene.leading().process(answering(gated(""))).decide();
        assertThat(decision.rule()).isEqualTo(RuleId.GATE_OPENS);
        assertThat(commands(decision))
                .contains(
                        new PostgresCommand.SetSynchronousStandbys(
                                StandbyNames.NONE, ClientAdmission.OPEN));
        assertThat(leadingWithoutKey().process(answering(gated(""))).decide().rule())
                .isEqualTo(RuleId.BOOTSTRAP_COMPLETE);
    }

    @Test
    void rulesOfTheUsersOwnAreLeftAlone() {
        Scene scene = bootstrapping().lease(new LeaderLease.Held(in(25)));
        scene.config(config().ownHbaFile());
        assertThat(commands(scene.decide())).containsExactly(START);
    }

    @Test
    void whatInitdbHasMadeIsNotStartedWhileTheStoreIsSilent() {
        Scene scene =
                Scene.dcsUnreachable()
                        .directory(primaryData(ControlState.SHUT_DOWN, 1, 100))
                        .process(down());
        assertThat(commands(scene.decide())).hasSize(1);
        assertThat(commands(scene.recorded(null).decide())).isEmpty();
    }

    @Test
    void whatRunsAsAStandbyInAnUnfinishedBootstrapIsStoppedAndComesUpBehindTheGate() {
        Scene scene = promoting().initialization(new Initialization.InProgress(7));
        assertThat(commands(scene.decide()))
                .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
        scene.directory(standbyData(1, 100)).process(down());
        assertThat(commands(scene.decide())).containsExactly(BEHIND_THE_GATE, START);
    }

    @Test
    void aBootstrapWhoseClaimHasExpiredIsFinishedBeforeTheKeyIsWritten() {
        for (var stage : List.of(BootstrapStage.UNUSED, BootstrapStage.PENDING)) {
            Scene scene = promoting().initialization(new Initialization.Absent()).recorded(null);
            scene.directory(created(true, stage));
            assertThat(commands(scene.decide()))
                    .containsExactly(new PostgresCommand.Stop(StopMode.FAST));
            assertThat(commands(scene.process(down()).decide()))
                    .containsExactly(BEHIND_THE_GATE, START);
            scene.directory(created(false, BootstrapStage.PENDING));
            assertThat(scene.process(answering(primaryStatus(1, 200))).decide().plan())
                    .contains(PROVISION)
                    .doesNotContain(COMPLETE);
            assertThat(scene.operation(succeeded(TaskKind.PROVISION)).decide().plan())
                    .contains(COMPLETE);
        }
    }

    @Test
    void aPauseDelaysTheEndOfABootstrapWhoseClaimHasExpired() {
        Scene scene =
                promoting()
                        .initialization(new Initialization.Absent())
                        .recorded(null)
                        .directory(created(false, BootstrapStage.PENDING))
                        .process(answering(primaryStatus(1, 200)))
                        .config(config().pause());
        assertThat(scene.decide().plan()).doesNotContain(COMPLETE, new Action.CreateConfig());
        assertThat(scene.noConfigInStore().decide().plan())
                .contains(new Action.CreateConfig())
                .doesNotContain(COMPLETE);
    }

    /// Earlier releases could skip the roles and hooks, and such a cluster may have commits.
    @Test
    void aRecordedClusterWithAnUnfinishedBootstrapIsPromotedAsUsual() {
        Scene scene = promoting().initialization(new Initialization.Absent()).recorded(SYSTEM);
        assertThat(scene.directory(created(true, BootstrapStage.PENDING)).decide().plan())
                .containsSubsequence(
                        COMPLETE, new Action.Instance(new PostgresCommand.Promote(timeline(2))));
    }

    private static DataDirectory created(boolean standbySignal, BootstrapStage stage) {
        return new DataDirectory.Ready(
                control(ControlState.SHUT_DOWN, 1, 100),
                standbySignal,
                true,
                DataDirectory.Backup.NONE,
                stage);
    }

    @Test
    void aPromotionInAStoreWithoutTheKeyWritesItFirst() {
        Scene scene = promoting().initialization(new Initialization.Absent());
        assertThat(scene.decide().plan())
                .containsSubsequence(
                        new Action.RenewLease(),
                        COMPLETE,
                        new Action.ClaimTimeline(timeline(2)),
                        new Action.Instance(new PostgresCommand.Promote(timeline(2))));
        scene.config(config().synchronous(SynchronousMode.ON));
        assertThat(scene.decide().plan())
                .containsSubsequence(
                        new Action.WriteSync(SyncState.leaderOnly(A)),
                        COMPLETE,
                        new Action.Instance(new PostgresCommand.Promote(timeline(2))));
    }

    @Test
    void theKeyOfARunningPrimaryIsWrittenAtOnceAndItsRolesAreLookedAfterThen() {
        assertThat(leadingWithoutKey().decide().plan())
                .containsSubsequence(new Action.RenewLease(), COMPLETE, PROVISION);
    }

    @Test
    void rolesThatCouldNotBeMadeAreTriedAgainLater() {
        assertThat(Scene.leading().operation(justFailed(TaskKind.PROVISION, 2)).decide().plan())
                .doesNotContain(PROVISION);
        assertThat(Scene.leading().operation(failed(TaskKind.PROVISION, 1)).decide().plan())
                .contains(PROVISION)
                .doesNotHaveAnyElementsOfTypes(Action.Exit.class);
    }

    /// Seed 18197: the gate opened in pause, and as the first leader died before the key was there
    /// another member created a cluster of its own.
    @Test
    void whoIsPausedWhileItCreatesTheClusterLetsNobodyInBeforeItIsOnRecord() {
        Scene scene =
                Scene.leading()
                        .config(config().pause().synchronous(SynchronousMode.ON))
                        .initialization(new Initialization.InProgress(7));
        assertThat(scene.decide().because()).contains("the cluster is not initialized yet");
        assertThat(commands(scene.decide())).isEmpty();
        scene.operation(succeeded(TaskKind.PROVISION));
        assertThat(scene.decide().plan()).contains(COMPLETE);
        assertThat(commands(scene.decide())).isEmpty();
    }
}
