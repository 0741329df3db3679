package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

class DestroyClusterOperationModelTest extends OperationContract<HostModel> {

    private static final String NAME = "orders";

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    /// The model forgets a cluster together with its last node.
    private List<ObjectNode> backups = List.of();

    private HostModel model() {
        return new HostModel(directory);
    }

    @Override
    protected ModelRun<HostModel> start() {
        HostModel model = model();
        backups = model.add(NAME).withRepository().backups;
        model.observer =
                () -> {
                    if (model.inventory().isDestroyed(NAME)) {
                        assertThat(backups).as("the final backup").isNotEmpty();
                    }
                };
        return model.start(DestroyClusterOperation::new, "{'name': 'orders'}");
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
        assertThat(run.model().events()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aFollowerLosesItsSlotWhereverTheRunnerDies() throws InterruptedException {
        new ModelScenario<>(
                        () -> {
                            HostModel model = model();
                            var _ = model.addFollower(NAME, HostModel.HOST);
                            return model.start(DestroyClusterOperation::new, "{'name': 'orders'}");
                        })
                .killRunnerEverywhere(run -> run.model().assertGone(NAME, NAME));
    }

    @Test
    void theSourceOfAFollowerIsNotDestroyed() throws InterruptedException {
        HostModel model = model();
        var _ = model.add(NAME);
        var _ = model.addFollower("reports", NAME);
        ModelRun<HostModel> run =
                model.start(DestroyClusterOperation::new, "{'name': 'orders', 'no_backup': true}");

        assertThat(run.finish().result()).contains("is the source of reports");
        assertUndone(run);
    }

    @Test
    void aDamagedSecretStoreDoesNotPreventTheDestruction() throws InterruptedException {
        ModelRun<HostModel> run = start();
        run.model().damageSecretStore();

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(run.model().hasNodes(NAME)).isFalse();
    }
}
