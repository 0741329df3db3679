package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Creates an empty cluster. The nested classes create the other [CreationKind]s.
class CreateClusterOperationModelTest extends OperationContract<HostModel> {

    private static final String NAME = "orders";

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    private static ModelRun<HostModel> create(
            HostModel model, CreationKind kind, String parameters) {
        return model.start(LifecycleCases.creation(kind), parameters);
    }

    @Override
    protected ModelRun<HostModel> start() {
        return create(
                new HostModel(directory), CreationKind.CREATE, "{'name': 'orders', 'nodes': 2}");
    }

    @Override
    protected void assertApplied(ModelRun<HostModel> run) {
        assertCreated(run.model());
        assertThat(run.model().cluster(NAME).secrets).doesNotContain(HostModel.HOST_SECRET);
        assertThat(run.operation().result()).isEqualTo("The cluster orders is writable.");
    }

    @Override
    protected void assertUndone(ModelRun<HostModel> run) {
        run.model().assertGone(NAME, HostModel.OPERATION_ID);
    }

    private static void assertCreated(HostModel model) {
        model.assertRunning(NAME);
        assertThat(model.recordOf(NAME).nodes()).hasSize(2);
        assertThat(model.cluster(NAME).secrets).hasSize(1);
        model.assertRecordedOnce(EventKind.CLUSTER_CREATED);
    }

    @Test
    void anExistingClusterOfTheSameNameIsLeftAlone() throws InterruptedException {
        HostModel model = new HostModel(directory);
        ModelRun<HostModel> run =
                create(model, CreationKind.CREATE, "{'name': 'orders', 'nodes': 2}");
        run.move(1);
        var _ = model.add(NAME);

        assertThat(run.finish().result()).contains("A cluster named orders already exists.");
        assertThat(run.operation().state()).isEqualTo(OperationState.FAILED);
        model.assertRunning(NAME);
    }

    @Nested
    class FollowerCreationContract extends OperationContract<HostModel> {

        @Override
        protected ModelRun<HostModel> start() {
            HostModel model = new HostModel(directory);
            var _ = model.cluster(HostModel.HOST).database("sales");
            return create(
                    model, CreationKind.FOLLOW, "{'name': 'orders', 'nodes': 2, 'source': 'shop'}");
        }

        @Override
        protected void assertApplied(ModelRun<HostModel> run) {
            assertCreated(run.model());
            ModelHostedCluster source = run.model().cluster(HostModel.HOST);
            ModelHostedCluster follower = run.model().cluster(NAME);
            assertThat(follower.isInRecovery()).isTrue();
            assertThat(follower.databases()).isEqualTo(source.databases());
            assertThat(follower.secrets).containsExactly(HostModel.HOST_SECRET);
            assertThat(source.slots)
                    .containsExactly(
                            follower.config()
                                    .at("/standby_cluster/primary_slot_name")
                                    .asString(""));
        }

        @Override
        protected void assertUndone(ModelRun<HostModel> run) {
            run.model().assertGone(NAME, HostModel.OPERATION_ID);
        }
    }

    @Nested
    class ForkCreationContract extends OperationContract<HostModel> {

        private static final String LOGINS =
                "{'logins': [{'application': 'web'}, {'application': 'jobs'}]}";

        private HostModel modelWithSource() {
            HostModel model = new HostModel(directory);
            ModelHostedCluster source = model.add("live");
            source.database("sales").setAll(ModelCluster.json(LOGINS));
            source.subscribe();
            model.observer =
                    () -> {
                        if (model.hasNodes(NAME)) {
                            assertThat(model.cluster(NAME).hasSubscription())
                                    .as(
                                            "the fork consumes the changes that are meant for its source")
                                    .isFalse();
                        }
                    };
            return model;
        }

        @Override
        protected ModelRun<HostModel> start() {
            return create(
                    modelWithSource(),
                    CreationKind.FORK,
                    "{'name': 'orders', 'nodes': 2, 'source': 'live'}");
        }

        @Override
        protected void assertApplied(ModelRun<HostModel> run) {
            assertCreated(run.model());
            ModelHostedCluster fork = run.model().cluster(NAME);
            assertThat(fork.isInRecovery()).isFalse();
            assertThat(fork.secrets).doesNotContain(HostModel.HOST_SECRET);
            assertThat(fork.databases().required("sales").path("logins")).isEmpty();
            assertThat(fork.rotations).containsOnly("sales");
            assertSourceIsUnchanged(run.model());
        }

        @Override
        protected void assertUndone(ModelRun<HostModel> run) {
            run.model().assertGone(NAME, HostModel.OPERATION_ID);
            assertSourceIsUnchanged(run.model());
        }

        private static void assertSourceIsUnchanged(HostModel model) {
            ModelHostedCluster source = model.cluster("live");
            assertThat(source.database("sales").path("logins")).hasSize(2);
            assertThat(source.hasSubscription()).isTrue();
            assertThat(source.rotations).isEmpty();
            assertThat(source.slots).isEmpty();
        }

        @Test
        void aForkOfABackupLacksLaterChanges() throws InterruptedException {
            HostModel model = modelWithSource();
            model.cluster("live").withRepository().takeBackup();
            var _ = model.cluster("live").database("later");
            ModelRun<HostModel> run =
                    create(
                            model,
                            CreationKind.FORK,
                            "{'name': 'orders', 'nodes': 2, 'source': 'live', 'at': 'latest'}");

            assertThat(run.finish().state())
                    .as(run.operation().result())
                    .isEqualTo(OperationState.SUCCEEDED);
            assertApplied(run);
            assertThat(model.cluster(NAME).databases().has("later")).isFalse();
        }
    }
}
