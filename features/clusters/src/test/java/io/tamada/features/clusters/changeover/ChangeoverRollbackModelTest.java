package io.tamada.features.clusters.changeover;

import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;

/// Interrupts the rollback of a finished changeover at every point. [ChangeoverModel] checks the
/// invariants.
class ChangeoverRollbackModelTest extends OperationContract<ChangeoverModel> {

    @Override
    protected ModelRun<ChangeoverModel> start() {
        return ChangeoverOperationModelTest.model().completed().rollback().start("back");
    }

    @Override
    protected void assertApplied(ModelRun<ChangeoverModel> run) {
        ChangeoverCases.assertServes(run.model().old, run.model().fresh);
    }

    @Override
    protected void assertUndone(ModelRun<ChangeoverModel> run) {
        ChangeoverCases.assertServes(run.model().fresh, run.model().old);
    }
}
