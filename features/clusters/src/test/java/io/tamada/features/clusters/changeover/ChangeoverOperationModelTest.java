package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Interrupts a changeover at every point. [ChangeoverModel] checks the invariants.
class ChangeoverOperationModelTest extends OperationContract<ChangeoverModel> {

    static ChangeoverModel model() {
        return new ChangeoverModel(new ModelCluster("db1", "db2"));
    }

    @Override
    protected ModelRun<ChangeoverModel> start() {
        return model().changeover().start("run");
    }

    @Override
    protected void assertApplied(ModelRun<ChangeoverModel> run) {
        ChangeoverCases.assertServes(run.model().fresh, run.model().old);
    }

    @Override
    protected void assertUndone(ModelRun<ChangeoverModel> run) {
        ChangeoverCases.assertUndone(run.model());
    }

    private void assertMovedOrUndone(ModelRun<ChangeoverModel> run) {
        if (run.operation().state() == OperationState.SUCCEEDED) {
            assertApplied(run);
        } else {
            assertUndone(run);
        }
    }

    @Test
    @Tag("slow")
    void aDifferenceWhileTheClientsWaitUndoesTheChangeover() throws InterruptedException {
        new ModelScenario<>(
                        () -> {
                            var model = model();
                            model.differs = true;
                            return model.changeover().start("run");
                        })
                .killRunnerEverywhere(run -> {
                    assertThat(run.operation().result()).contains("differs");
                    assertUndone(run);
                });
    }

    @Test
    @Tag("slow")
    void aPromotionDuringTheReplicationUndoesTheChangeover() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    boolean isFatal =
                            run.operation().notes().containsKey("timelines")
                                    && run.operation().currentIndex()
                                            < run.operation().steps().size() - 2;
                    run.model().old.cluster.switchOver("db2");
                    assertThat(run.finish().state())
                            .isEqualTo(isFatal ? OperationState.FAILED : OperationState.SUCCEEDED);
                    assertMovedOrUndone(run);
                });
    }
}
