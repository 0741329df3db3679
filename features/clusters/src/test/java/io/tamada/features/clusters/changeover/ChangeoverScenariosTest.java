package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import io.tamada.features.clusters.shared.ChangeoverSettings;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.model.OperationState;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Interrupts a changeover and its rollback at every point. [ChangeoverModel] checks the
/// invariants.
class ChangeoverScenariosTest {

    private static ModelRun<ChangeoverModel> changeover(ChangeoverModel model) {
        return ModelRun.start(model, "run", ApiJson.parse("{\"cluster\": \"main\", \"to\": 17}"));
    }

    private static ModelRun<ChangeoverModel> rollback() {
        var model = new ChangeoverModel();
        try {
            changeover(model).finish();
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
        model.rollsBack = true;
        return ModelRun.start(
                model,
                "back",
                ApiJson.parse("{\"replaced\": \"main\", \"replacement\": \"main-17\"}"));
    }

    private static void assertServes(
            ChangeoverModel.ModelParty serving, ChangeoverModel.ModelParty replaced) {
        assertThat(serving.admitsApplications()).isTrue();
        assertThat(serving.settings)
                .isEqualTo(new ChangeoverSettings(replaced.name(), null, List.of()));
        assertThat(replaced.admitsApplications()).isFalse();
        assertThat(replaced.settings.servers())
                .extracting(HostPort::host)
                .containsExactly(serving.name());
        assertThat(List.of(serving, replaced))
                .allMatch(it -> it.catalog.equals(serving.name()) && !it.isReplicating);
    }

    private static void assertMoved(ModelRun<ChangeoverModel> run) {
        assertThat(run.operation().state()).isEqualTo(OperationState.SUCCEEDED);
        assertServes(run.model().fresh, run.model().old);
    }

    private static void assertUndone(ModelRun<ChangeoverModel> run) {
        ChangeoverModel.ModelParty old = run.model().old;
        assertThat(old.admitsApplications()).isTrue();
        assertThat(old.settings).isEqualTo(new ChangeoverSettings(null, null, List.of()));
        assertThat(old.isReplicating).isFalse();
        assertThat(run.model().fresh.exists).isFalse();
    }

    private static void assertMovedOrUndone(ModelRun<ChangeoverModel> run) {
        if (run.operation().state() == OperationState.SUCCEEDED) {
            assertMoved(run);
        } else {
            assertUndone(run);
        }
    }

    private final ModelScenario<ChangeoverModel> changeovers =
            new ModelScenario<>(() -> changeover(new ChangeoverModel()));

    @Test
    void aChangeoverSucceedsWhereverItsRunnerDies() throws InterruptedException {
        changeovers.killRunnerEverywhere(ChangeoverScenariosTest::assertMoved);
    }

    @Test
    void aCancelledChangeoverLeavesTheOldClusterInService() throws InterruptedException {
        changeovers.cancelEverywhere(ChangeoverScenariosTest::assertMovedOrUndone);
    }

    @Test
    void aDifferenceWhileTheClientsWaitUndoesTheChangeover() throws InterruptedException {
        new ModelScenario<>(
                        () -> {
                            var model = new ChangeoverModel();
                            model.differs = true;
                            return changeover(model);
                        })
                .killRunnerEverywhere(
                        run -> {
                            assertThat(run.operation().result()).contains("differs");
                            assertUndone(run);
                        });
    }

    @Test
    void aPromotionDuringTheReplicationUndoesTheChangeover() throws InterruptedException {
        changeovers.afterEveryCrash(
                run -> {
                    boolean isFatal =
                            run.operation().notes().containsKey("timelines")
                                    && run.operation().currentIndex()
                                            < run.operation().steps().size() - 2;
                    run.model().old.timeline++;
                    assertThat(run.finish().state())
                            .isEqualTo(isFatal ? OperationState.FAILED : OperationState.SUCCEEDED);
                    assertMovedOrUndone(run);
                });
    }

    @Test
    void aRollbackSucceedsWhereverItsRunnerDies() throws InterruptedException {
        new ModelScenario<>(ChangeoverScenariosTest::rollback)
                .killRunnerEverywhere(run -> assertServes(run.model().old, run.model().fresh));
    }

    @Test
    void aCancelledRollbackLeavesOneClusterInService() throws InterruptedException {
        new ModelScenario<>(ChangeoverScenariosTest::rollback)
                .cancelEverywhere(
                        run -> {
                            if (run.operation().state() == OperationState.CANCELLED) {
                                assertServes(run.model().fresh, run.model().old);
                            } else {
                                assertServes(run.model().old, run.model().fresh);
                            }
                        });
    }
}
