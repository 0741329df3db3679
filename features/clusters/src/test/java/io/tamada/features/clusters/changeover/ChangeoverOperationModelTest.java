package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.net.HostPort;
import io.tamada.features.api.link.ChangeoverSettings;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Interrupts a changeover at every point. [ChangeoverModel] checks the invariants.
class ChangeoverOperationModelTest extends OperationContract<ChangeoverModel> {

    static ModelRun<ChangeoverModel> changeover(ChangeoverModel model) {
        return ModelRun.start(model, "run", ApiJson.parse("{\"cluster\": \"main\", \"to\": 17}"));
    }

    @Override
    protected ModelRun<ChangeoverModel> start() {
        return changeover(new ChangeoverModel());
    }

    static void assertServes(
            ChangeoverModel.ModelParty serving, ChangeoverModel.ModelParty replaced) {
        assertThat(serving.admitsApplications()).isTrue();
        assertThat(serving.settings)
                .isEqualTo(new ChangeoverSettings(replaced.name(), null, List.of()));
        assertThat(replaced.admitsApplications()).isFalse();
        assertThat(replaced.settings.servers())
                .extracting(HostPort::host)
                .containsExactly(serving.name());
        assertThat(List.of(serving, replaced))
                .allMatch(
                        it ->
                                it.catalog.equals(serving.name())
                                        && !it.isReplicating
                                        && !it.blocksDdl);
    }

    @Override
    protected void assertApplied(ModelRun<ChangeoverModel> run) {
        assertServes(run.model().fresh, run.model().old);
    }

    @Override
    protected void assertUndone(ModelRun<ChangeoverModel> run) {
        ChangeoverModel.ModelParty old = run.model().old;
        assertThat(old.admitsApplications()).isTrue();
        assertThat(old.settings).isEqualTo(new ChangeoverSettings(null, null, List.of()));
        assertThat(old.isReplicating).isFalse();
        assertThat(old.blocksDdl).isFalse();
        assertThat(run.model().fresh.exists).isFalse();
    }

    private void assertMovedOrUndone(ModelRun<ChangeoverModel> run) {
        if (run.operation().state() == OperationState.SUCCEEDED) {
            assertApplied(run);
        } else {
            assertUndone(run);
        }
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
        new ModelScenario<>(this::start)
                .afterEveryCrash(
                        run -> {
                            boolean isFatal =
                                    run.operation().notes().containsKey("timelines")
                                            && run.operation().currentIndex()
                                                    < run.operation().steps().size() - 2;
                            run.model().old.timeline++;
                            assertThat(run.finish().state())
                                    .isEqualTo(
                                            isFatal
                                                    ? OperationState.FAILED
                                                    : OperationState.SUCCEEDED);
                            assertMovedOrUndone(run);
                        });
    }
}
