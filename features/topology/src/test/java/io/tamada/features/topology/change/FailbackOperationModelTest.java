package io.tamada.features.topology.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.SynchronousMode;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.rest.api.ApiJson;
import java.util.Objects;

/// Fails back to a member that is not a synchronous standby.
class FailbackOperationModelTest extends OperationContract<TopologyModel> {

    @Override
    protected ModelRun<TopologyModel> start() {
        var model =
                new TopologyModel(
                        "{\"synchronous_mode\": true, \"tamada\": {\"failback\": {\"node\": \"db2\"}}}",
                        "db1",
                        "db2",
                        "db3");
        model.commonSite = "a";
        model.kinds = (site, _) -> new FailbackOperation(site);
        return ModelRun.start(model, "1", ApiJson.parse("{}"));
    }

    @Override
    protected void assertApplied(ModelRun<TopologyModel> run) {
        assertThat(run.model().leader).isEqualTo("db2");
        assertThat(run.model().switchovers).isEqualTo(1);
        assertModeIsRestored(run.model());
    }

    /// A switchover is not reversed.
    @Override
    protected void assertUndone(ModelRun<TopologyModel> run) {
        assertModeIsRestored(run.model());
    }

    private static void assertModeIsRestored(TopologyModel model) {
        assertThat(Objects.requireNonNull(model.view().config()).synchronous().mode())
                .isEqualTo(SynchronousMode.ON);
    }
}
