package io.tamada.features.upgrade;

import static io.tamada.features.upgrade.UpgradeModel.NEW;
import static io.tamada.features.upgrade.UpgradeModel.OLD;
import static io.tamada.features.upgrade.UpgradeModel.assertEnded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.StopAllServers;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the real steps of an upgrade in place and of its rollback against an [UpgradeModel].
class UpgradeScenariosTest {

    private static ModelScenario<UpgradeModel> upgrade(int nodes, Consumer<UpgradeModel> faults) {
        return new ModelScenario<>(() -> {
            var model = new UpgradeModel(nodes);
            faults.accept(model);
            model.settle();
            return model.upgrade().start("upgrade");
        });
    }

    private static ModelScenario<UpgradeModel> rollback(int nodes, Consumer<UpgradeModel> faults) {
        return new ModelScenario<>(() -> {
            UpgradeModel model = UpgradeModel.upgraded(nodes);
            faults.accept(model);
            return model.rollback().start("rollback");
        });
    }

    private static void assertFailed(ModelRun<UpgradeModel> run, int major, String reason) {
        assertThat(run.operation().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result()).contains(reason);
        assertEnded(run, major, major);
    }

    @Test
    @Tag("slow")
    void theLossOfThePrimaryEndsTheUpgradeOrPointsToTheRollback() throws InterruptedException {
        upgrade(3, _ -> {})
                .afterEveryCrash(run -> {
                    UpgradeModel model = run.model();
                    model.cluster.lose(model.node(1).member);
                    DurableOperation operation = run.finish();
                    if (operation.state().isFinished()) {
                        assertEnded(run, OLD, NEW);
                        return;
                    }
                    assertThat(Objects.requireNonNull(operation.currentStep()).message())
                            .contains("db1 is down", "--abandon", "tamada upgrade rollback");
                    model.settle();
                    ModelRun<UpgradeModel> rollback = model.rollback().start("rollback");
                    assertThat(rollback.finish().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertEnded(rollback, NEW, OLD);
                    model.node(1).member.isUp = true;
                    model.settle();
                    assertThat(model.cluster.standbys()).hasSize(2);
                });
    }

    @Test
    void anUpgradeThatLeavesNoStandbyHasFailed() throws InterruptedException {
        upgrade(3, model -> model.nodes().forEach(node -> node.member.cannotBeCloned = true))
                .undisturbed(run ->
                        assertFailed(
                                run,
                                NEW,
                                "It has no standby now, and cannot fail over. db2, db3 could not"));
        ModelRun<UpgradeModel> run = upgrade(2, _ -> {}).start().get();
        run.runUntil(_ -> run.model().change != null);
        run.model().cluster.lose(run.model().node(2).member);
        run.finish();
        assertFailed(run, NEW, "It has no standby now");
    }

    @ParameterizedTest
    @ValueSource(strings = {"assess", StopAllServers.ACTION})
    void aLateConfirmationOfThePrimaryOnlyDelaysTheUpgrade(String action)
            throws InterruptedException {
        ModelRun<UpgradeModel> run = upgrade(2, _ -> {}).start().get();
        run.runUntil(it -> it.currentStep() != null && it.currentStep().action().equals(action));

        run.model().node(1).isUnconfirmed = true;
        run.move(3);

        assertThat(run.operation().state()).isEqualTo(OperationState.RUNNING);
        assertThat(Objects.requireNonNull(run.operation().currentStep()).message())
                .contains("confirm that db1 is the primary");
        run.model().node(1).isUnconfirmed = false;
        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
    }

    @Test
    void oneMissingStandbyOfTwoIsNamed() throws InterruptedException {
        upgrade(3, model -> model.node(3).member.cannotBeCloned = true)
                .undisturbed(run -> {
                    assertThat(run.operation().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertThat(run.operation().result()).contains("db3 could not rejoin");
                });
    }

    @Test
    @Tag("slow")
    void aFailedRehearsalStopsNothing() throws InterruptedException {
        for (int node = 1; node <= 3; node++) {
            int number = node;
            upgrade(3, model -> model.node(number).rejectsConfiguration = true)
                    .killRunnerEverywhere(run -> {
                        assertFailed(run, OLD, "configuration of db" + number);
                        assertThat(run.model().wasStopped).isFalse();
                    });
        }
        rollback(3, model -> model.node(2).rejectsConfiguration = true)
                .killRunnerEverywhere(run -> {
                    assertFailed(run, NEW, "configuration of db2");
                    assertThat(run.model().wasStopped).isFalse();
                });
    }

    @Test
    void aMemberOfAnEarlierReleaseIsNotRehearsed() throws InterruptedException {
        upgrade(3, model -> model.node(3).isEarlierRelease = true)
                .undisturbed(run -> {
                    assertThat(run.operation().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertThat(run.operation().result()).contains("db3 runs an earlier release");
                });
    }

    @Test
    @Tag("slow")
    void aFailingArchivePreventsAnUpgradeButNotARollback() throws InterruptedException {
        upgrade(2, _ -> {})
                .afterEveryCrash(run -> {
                    boolean isInTime = !run.model().wasStopped || !run.model().isLastWalArchived;
                    run.model().archiveFails = true;
                    run.finish();
                    assertEnded(run, OLD, NEW);
                    assertThat(isInTime && run.model().major() == NEW).isFalse();
                });
        rollback(2, model -> model.archiveFails = true)
                .undisturbed(run ->
                        assertThat(run.operation().state()).isEqualTo(OperationState.SUCCEEDED));
    }

    @Test
    @Tag("slow")
    void aFailureOfPgUpgradeIsUndone() throws InterruptedException {
        upgrade(2, model -> model.pgUpgradeFails = true)
                .killRunnerEverywhere(run -> assertFailed(run, OLD, "pg_upgrade"));
    }

    @Test
    void aStandbyThatLagsDoesNotKeepTheOldVersion() throws InterruptedException {
        upgrade(3, model -> model.node(2).member.lags = true)
                .undisturbed(
                        run -> assertThat(run.operation().result()).contains("db3 keeps the data"));
        upgrade(2, model -> model.node(2).member.lags = true)
                .undisturbed(run -> assertFailed(run, OLD, "No standby has replayed all WAL"));
    }
}
