package io.tamada.features.backup.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.core.port.ControlStore;
import io.tamada.dcs.PatroniControlStore;
import io.tamada.features.api.FakeCluster;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.backup.create.TakeBackupStep;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.repository.Repository;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.postgres.config.ManagedArchiveCommand;
import io.tamada.rest.api.ApiJson;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class BackupSetupOperationModelTest extends OperationContract<BackupClusterModel> {

    private static final String TARGET = "/mnt/new";
    private static final String OWN_COMMAND =
            "{\"postgresql\":{\"parameters\":{\"archive_command\":\"cp %p /wal\"}}}";
    private static final BackupSetupRequest REQUEST =
            BackupSetupRequest.of(Repository.directory(TARGET), true, false);

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<BackupClusterModel> start() {
        var model = BackupClusterModel.of(directory);
        model.cluster.put("config", OWN_COMMAND);
        return model.request(RepositoryWiring::setupOperation, REQUEST).start("first");
    }

    @Override
    protected void assertApplied(ModelRun<BackupClusterModel> run) throws InterruptedException {
        BackupClusterModel model = run.model();
        FakeRepository target = model.repositoryAt(TARGET);
        assertThat(model.repositoryInUse()).isSameAs(target);
        assertThat(config(model).at("/postgresql/parameters"))
                .isEqualTo(
                        ApiJson.MAPPER
                                .createObjectNode()
                                .put("archive_command", ManagedArchiveCommand.ARCHIVE)
                                .put("archive_mode", "on")
                                .put("archive_timeout", 60));
        assertThat(target.backupsOf(run.operation())).hasSize(1).isEqualTo(target.backups);
        assertThat(target.directories())
                .isEqualTo(target.labels())
                .allSatisfy(target::assertRestorable);
        assertThat(model.events).isSubsetOf(EventKind.BACKUP_COMPLETED).hasSizeLessThan(2);
        assertThat(run.operation().result()).contains(TARGET);
        assertOwnsRepositoryInUse(model);
        assertNoTemporaryFiles(model);
    }

    /// The stanza and the backup stay in the repository, where the next setup finds them.
    @Override
    protected void assertUndone(ModelRun<BackupClusterModel> run) throws InterruptedException {
        BackupClusterModel model = run.model();
        assertThat(model.repositoryInUse()).isNull();
        assertThat(config(model).get("postgresql"))
                .isEqualTo(ApiJson.parse(OWN_COMMAND).get("postgresql"));
        assertNoTemporaryFiles(model);

        if (hasBegun(run.operation(), CreateStanzaStep.ACTION)) {
            DurableOperation second =
                    model.request(RepositoryWiring::setupOperation, REQUEST)
                            .start("second")
                            .finish();
            assertThat(second.state()).as(second.result()).isEqualTo(OperationState.SUCCEEDED);
        } else {
            assertThat(model.repositoryAt(TARGET).files).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {CreateStanzaStep.ACTION, TakeBackupStep.ACTION})
    void returnsToThePreviousRepositoryIfAMoveIsCancelledAfter(String action)
            throws InterruptedException {
        var model = BackupClusterModel.of(directory);
        model.addHistory();
        ModelRun<BackupClusterModel> run =
                model.request(RepositoryWiring::setupOperation, REQUEST).start("move");
        run.runUntil(it -> hasBegun(it, action));
        run.move(1);

        assertThat(run.cancel()).isTrue();
        assertThat(run.finish().state()).isEqualTo(OperationState.CANCELLED);
        assertThat(model.repositoryInUse()).isSameAs(model.repository);
        assertOwnsRepositoryInUse(model);
    }

    @ParameterizedTest
    @ValueSource(strings = {"repo-put", "stanza-create", "archive-push", "backup"})
    void isUndoneIfACommandKeepsFailing(String command) throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();
        FakeRepository target = run.model().repositoryAt(TARGET);
        target.failing = command::equals;

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result()).contains("Connection refused");
        target.failing = _ -> false;
        assertUndone(run);
    }

    private static boolean hasBegun(DurableOperation operation, String action) {
        return operation.steps().stream()
                .anyMatch(it -> it.action().equals(action) && it.executed());
    }

    private static JsonNode config(BackupClusterModel model) {
        var store = new PatroniControlStore(model.cluster.etcd, FakeCluster.KEYS);
        var seen = (ControlStore.ClusterReadResult.Seen) store.read(Duration.ZERO);
        return ApiJson.parse(Objects.requireNonNull(seen.config()).json());
    }

    /// The standby must be able to write too, because it can be promoted.
    private static void assertOwnsRepositoryInUse(BackupClusterModel model)
            throws InterruptedException {
        for (String member : List.of("db1", "db2")) {

            try {
                assertThat(
                                model.ownership(member)
                                        .isOwner(model.localRepository(member).pgBackRest()))
                        .as(member)
                        .isTrue();
            } catch (BackupException failure) {
                throw new AssertionError(failure);
            }
        }
    }

    private static void assertNoTemporaryFiles(BackupClusterModel model) {
        assertThat(model.repositoryAt(TARGET).files.keySet()).noneMatch(it -> it.contains("probe"));
        for (String member : List.of("db1", "db2")) {
            Path files = model.localRepository(member).directory();
            assertThat(files.resolve("setup/pgbackrest.conf")).doesNotExist();
        }
    }
}
