package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DedicatedDatabaseCreationModelTest extends OperationContract<HostModel> {

    private static final String NAME = "orders";

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    @Override
    protected ModelRun<HostModel> start() {
        return new HostModel(directory)
                .start(
                        LifecycleCases::databaseCreation,
                        "{'name': 'orders', 'nodes': 2, 'database': 'sales', 'owner': 'ann', 'extensions': ['citext']}");
    }

    @Override
    protected void assertApplied(ModelRun<HostModel> run) {
        run.model().assertRunning(NAME);
        assertThat(run.model().cluster(NAME).databases())
                .containsExactly(
                        ModelCluster.json(
                                "{'name': 'sales', 'state': 'ready', 'owner': 'ann', 'extensions': ['citext'], 'dedicated': true}"));
        assertThat(run.model().cluster(HostModel.HOST).databases()).isEmpty();
        run.model().assertRecordedOnce(EventKind.CLUSTER_CREATED);
    }

    @Override
    protected void assertUndone(ModelRun<HostModel> run) {
        run.model().assertGone(NAME, HostModel.OPERATION_ID);
    }

    @Test
    void theClusterIsRemovedIfItRefusesTheDatabase() throws InterruptedException {
        ModelRun<HostModel> run = start();
        run.runUntil(_ -> run.model().hasNodes(NAME));
        run.model().cluster(NAME).refuses = request -> request.startsWith("POST /v1/databases");

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result()).contains("Create the database", "refused");
        assertUndone(run);
    }
}
