package io.tamada.features.clusters.changeover;

import static io.tamada.features.clusters.changeover.ChangeoverOperationModelTest.assertServes;
import static io.tamada.features.clusters.changeover.ChangeoverOperationModelTest.changeover;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.rest.api.ApiJson;

/// Interrupts the rollback of a finished changeover at every point. [ChangeoverModel] checks the
/// invariants.
class ChangeoverRollbackModelTest extends OperationContract<ChangeoverModel> {

    @Override
    protected ModelRun<ChangeoverModel> start() {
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

    @Override
    protected void assertApplied(ModelRun<ChangeoverModel> run) {
        assertServes(run.model().old, run.model().fresh);
    }

    @Override
    protected void assertUndone(ModelRun<ChangeoverModel> run) {
        assertServes(run.model().fresh, run.model().old);
    }
}
