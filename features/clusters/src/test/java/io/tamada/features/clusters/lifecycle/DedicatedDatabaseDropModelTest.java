package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class DedicatedDatabaseDropModelTest extends OperationContract<HostModel> {

    private static final String NAME = "orders";

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    /// The model forgets a cluster together with its last node.
    private List<ObjectNode> backups = List.of();

    @Override
    protected ModelRun<HostModel> start() {
        var model = new HostModel(directory);
        ModelHostedCluster cluster = model.add(NAME).withRepository();
        var _ = cluster.database("sales");
        backups = cluster.backups;
        model.observer =
                () -> {
                    if (model.inventory().isDestroyed(NAME)) {
                        assertThat(removalOperation(cluster))
                                .as("the operation that keeps the drop from being canceled")
                                .isEqualTo(HostModel.OPERATION_ID);
                    }
                    if (removalOperation(cluster) != null) {
                        assertThat(cluster.backups).as("the final backup").isNotEmpty();
                    }
                };
        return model.start(LifecycleCases::databaseDrop, "{'name': 'orders', 'database': 'sales'}");
    }

    private static @Nullable String removalOperation(ModelHostedCluster cluster) {
        return cluster.database("sales").at("/drop/removal_operation").stringValue(null);
    }

    @Override
    protected void assertApplied(ModelRun<HostModel> run) {
        run.model().assertGone(NAME, NAME);
        assertThat(backups).hasSize(1);
        run.model().assertRecordedOnce(EventKind.CLUSTER_DESTROYED);
    }

    @Override
    protected void assertUndone(ModelRun<HostModel> run) {
        run.model().assertRunning(NAME);
        assertThat(removalOperation(run.model().cluster(NAME))).isNull();
    }

    @Test
    void theClusterStaysIfTheDropIsCanceledDuringTheBackup() throws InterruptedException {
        ModelRun<HostModel> run = start();
        run.runUntil(_ -> !backups.isEmpty());
        run.model().cluster(NAME).refuses = request -> request.endsWith("/removal");

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertUndone(run);
    }
}
