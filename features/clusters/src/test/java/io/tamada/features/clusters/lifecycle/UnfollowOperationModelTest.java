package io.tamada.features.clusters.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Promotes a follower that has a subscription and an attached application.
class UnfollowOperationModelTest extends OperationContract<HostModel> {

    private static final String NAME = "reports";
    private static final String SOURCE = "orders";

    private static final String ATTACHMENTS =
            """
            {'other_attachments': [
                {'application': 'charts', 'database': 'sales', 'cluster': 'reports', 'prefix': 'DB'},
                {'application': 'audit', 'database': 'sales', 'cluster': 'archive', 'prefix': 'DB'}]}
            """;

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    @Override
    protected ModelRun<HostModel> start() {
        return start("{'name': 'reports'}");
    }

    private ModelRun<HostModel> start(String parameters) {
        var model = new HostModel(directory);
        model.add(SOURCE).database("sales").setAll(ModelCluster.json(ATTACHMENTS));
        ModelHostedCluster follower =
                model.addFollower(NAME, SOURCE)
                        .configure(
                                "{'postgresql': {'parameters': {'max_logical_replication_workers': '6'}}}");
        follower.subscribe();
        model.observer =
                () -> {
                    assertThat(
                                    !follower.isInRecovery()
                                            && follower.hasSubscription()
                                            && follower.hasWorkers())
                            .as("the cluster consumes the changes that are meant for its source")
                            .isFalse();
                    if (follower.isInRecovery()) {
                        assertThat(applicationsInSource(model)).contains("charts");
                    }
                };
        return model.start(UnfollowOperation::new, parameters);
    }

    private static List<String> applicationsInSource(HostModel model) {
        return model.cluster(SOURCE).database("sales").findValuesAsString("application");
    }

    @Override
    protected void assertApplied(ModelRun<HostModel> run) {
        HostModel model = run.model();
        assertIndependent(model);
        assertThat(model.cluster(SOURCE).config().path("slots")).isEmpty();
        assertThat(model.inventory().releasedSlots()).isEmpty();
        assertThat(applicationsInSource(model)).containsExactly("audit");
    }

    private static void assertIndependent(HostModel model) {
        ModelHostedCluster cluster = model.cluster(NAME);
        assertThat(cluster.isInRecovery()).isFalse();
        assertThat(model.recordOf(NAME).followed()).isNull();
        assertThat(cluster.hasSubscription()).isFalse();
        assertThat(cluster.rotations).containsExactly("replication", "superuser", "api");
        assertThat(cluster.restarts).containsExactly("db1", "db2", "db1", "db2");
        assertWorkersAreRestored(cluster);
    }

    @Override
    protected void assertUndone(ModelRun<HostModel> run) {
        ModelHostedCluster follower = run.model().cluster(NAME);
        assertThat(follower.config().has("standby_cluster")).isTrue();
        assertThat(run.model().recordOf(NAME).followed()).isEqualTo(SOURCE);
        assertThat(follower.hasSubscription()).isTrue();
        assertThat(follower.rotations).isEmpty();
        assertWorkersAreRestored(follower);
    }

    private static void assertWorkersAreRestored(ModelHostedCluster cluster) {
        assertThat(
                        cluster.config()
                                .at("/postgresql/parameters/max_logical_replication_workers")
                                .asInt(0))
                .isEqualTo(6);
        assertThat(cluster.hasWorkersEverywhere()).isTrue();
    }

    @Test
    void theSourceMayBeDown() throws InterruptedException {
        ModelRun<HostModel> run = start();
        run.model().cluster(SOURCE).isDown = true;

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertIndependent(run.model());
        assertThat(run.model().inventory().releasedSlots()).hasSize(1);
    }

    @Test
    void waitsForWhatTheSourceHadWrittenButNotForLaterCommits() throws InterruptedException {
        ModelRun<HostModel> run = start();
        HostModel model = run.model();
        model.cluster(SOURCE).walPosition = 500;
        assertThat(run.finish().isPastPointOfNoReturn()).isFalse();

        model.cluster(SOURCE).walPosition = 900;
        model.cluster(NAME).walPosition = 500;
        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
    }

    @Test
    void losesNoCommitOfAFailedSourceUnlessTheCommandHasWarnedOfIt() throws InterruptedException {
        ModelRun<HostModel> run = start("{'name': 'reports', 'accept_loss': false}");
        run.model().cluster(SOURCE).isDown = true;

        assertThat(run.finish().isPastPointOfNoReturn()).isFalse();
        assertThat(run.cancel()).isTrue();
        run.finish();
        assertUndone(run);
    }
}
