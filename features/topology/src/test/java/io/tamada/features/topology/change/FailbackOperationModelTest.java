package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SynchronousMode;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;

/// Fails back to a member that is not a synchronous standby.
class FailbackOperationModelTest extends OperationContract<TopologyModel> {

    @Override
    protected ModelRun<TopologyModel> start() {
        return new TopologyModel(new ModelCluster("db1", "db2", "db3")).failback().start("1");
    }

    @Override
    protected void assertApplied(ModelRun<TopologyModel> run) {
        assertThat(run.model().leader()).isEqualTo("db2");
        assertThat(run.model().switchovers).isEqualTo(1);
        assertModeIsRestored(run.model());
    }

    /// A switchover is not reversed.
    @Override
    protected void assertUndone(ModelRun<TopologyModel> run) {
        assertModeIsRestored(run.model());
    }

    private static void assertModeIsRestored(TopologyModel model) {
        assertThat(model.cluster.config().synchronous().mode()).isEqualTo(SynchronousMode.ON);
    }
}
