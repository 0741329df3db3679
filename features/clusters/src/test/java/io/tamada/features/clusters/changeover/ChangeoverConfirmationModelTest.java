package io.tamada.features.clusters.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.clusters.host.HostModel;
import io.tamada.features.clusters.host.ModelHostedCluster;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/// Confirms the changeover of a dedicated cluster. The nested class confirms that of the host.
class ChangeoverConfirmationModelTest extends OperationContract<HostModel> {

    private static final String OLD = "orders";
    private static final String NEW = "orders-18";

    @TempDir(factory = HostModel.MemoryTempDirFactory.class)
    private Path directory;

    /// The backups of the replaced cluster, which the model forgets together with its last node.
    private List<ObjectNode> backups = List.of();

    private @Nullable ModelConfirmationSql sql;

    private ModelRun<HostModel> confirm(String name) {
        var model = new HostModel(directory);
        var statements = new ModelConfirmationSql(model);
        sql = statements;
        ModelHostedCluster replaced =
                name.equals(HostModel.HOST) ? model.cluster(name) : model.add(name);
        ModelHostedCluster replacement =
                model.add(NEW)
                        .configure("{'tamada': {'changeover': {'source': '%s'}}}".formatted(name));
        var _ =
                replaced.withRepository()
                        .configure(
                                "{'tamada': {'databases': ['sales'], 'changeover': {'target': 'orders-18', 'servers': ['db1:20000']}}}");
        for (String database : List.of("postgres", "sales", "stock")) {
            var _ = replaced.database(database);
            var _ = replacement.database(database);
        }
        replacement.takeBackup();
        backups = replaced.backups;

        model.observer =
                () -> {
                    // ChangeoverUpkeep restores the lock of a replaced cluster at any time.
                    statements.isLocked |=
                            !replaced.config().at("/tamada/changeover/servers").isEmpty();
                    assertThat(replacement.databases()).hasSize(3);
                    if (model.hasNodes(name) && replaced.databases().size() > 1) {
                        assertThat(statements.isLocked)
                                .as("the outdated databases are locked")
                                .isTrue();
                        assertThat(replaced.config().at("/tamada/changeover/target").asString(""))
                                .isEqualTo(NEW);
                        assertThat(
                                        replacement
                                                .config()
                                                .at("/tamada/changeover/source")
                                                .asString(""))
                                .isEqualTo(name);
                    }
                };
        return model.start(
                (host, local) -> new ChangeoverConfirmation(host, local, statements),
                "{'replaced': '%s', 'replacement': 'orders-18'}".formatted(name));
    }

    private static void assertReplacementIsIndependent(HostModel model) {
        model.assertRunning(NEW);
        assertThat(model.cluster(NEW).config().path("tamada"))
                .isEqualTo(ModelCluster.json("{'databases': ['sales']}"));
    }

    private static void assertRollbackIsPossible(HostModel model, String replaced) {
        assertThat(model.cluster(replaced).databases()).hasSize(3);
        assertThat(model.cluster(replaced).config().at("/tamada/databases")).hasSize(1);
        assertThat(model.cluster(NEW).config().path("tamada"))
                .isEqualTo(
                        ModelCluster.json("{'changeover': {'source': '%s'}}".formatted(replaced)));
    }

    @Override
    protected ModelRun<HostModel> start() {
        return confirm(OLD);
    }

    @Override
    protected void assertApplied(ModelRun<HostModel> run) {
        run.model().assertGone(OLD, OLD);
        assertThat(backups).hasSize(1);
        assertReplacementIsIndependent(run.model());
    }

    @Override
    protected void assertUndone(ModelRun<HostModel> run) {
        run.model().assertRunning(OLD);
        assertRollbackIsPossible(run.model(), OLD);
    }

    @Test
    void aCancellationKeepsAListOfDatabasesThatWasChangedAfterItsCopy()
            throws InterruptedException {
        ModelRun<HostModel> run = start();
        ModelHostedCluster replacement = run.model().cluster(NEW);
        run.runUntil(_ -> !replacement.config().at("/tamada/databases").isEmpty());
        var _ = replacement.configure("{'tamada': {'databases': ['sales', 'stock']}}");

        assertThat(run.cancel()).isTrue();
        assertThat(run.finish().state()).isEqualTo(OperationState.CANCELLED);
        assertThat(replacement.config().at("/tamada/databases")).hasSize(2);
        assertThat(backups).as("the final backup has not begun").isEmpty();
    }

    @Nested
    class HostConfirmationContract extends OperationContract<HostModel> {

        @Override
        protected ModelRun<HostModel> start() {
            return confirm(HostModel.HOST);
        }

        @Override
        protected void assertApplied(ModelRun<HostModel> run) {
            ModelHostedCluster host = run.model().cluster(HostModel.HOST);
            assertThat(host.databases().findValuesAsString("name")).containsExactly("postgres");
            assertThat(host.catalogTransfer())
                    .isEqualTo(
                            ModelCluster.json(
                                    "{'from': 'shop', 'from_host': true, 'to': 'orders-18', 'forget': true}"));
            assertThat(host.config().path("tamada").propertyNames()).containsExactly("backup");
            assertThat(Objects.requireNonNull(sql).isLocked).as("the host is locked").isFalse();
            assertReplacementIsIndependent(run.model());
        }

        @Override
        protected void assertUndone(ModelRun<HostModel> run) {
            assertRollbackIsPossible(run.model(), HostModel.HOST);
        }
    }
}
