package io.tamada.features.backup.create;

import static io.tamada.features.backup.BackupClusterModel.BASE;
import static io.tamada.features.backup.BackupClusterModel.KEPT;
import static io.tamada.features.backup.BackupClusterModel.NEWEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.FakeRepository.StoredBackup;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.backup.catalog.BackupEntry;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupOperationModelTest extends OperationContract<BackupClusterModel> {

    private static final BackupRequest REQUEST = new BackupRequest(false, false, "nightly");

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<BackupClusterModel> start() {
        var model = BackupClusterModel.of(directory);
        model.addHistory();
        model.releaseOldBackups(6);
        return model.request(RepositoryWiring::backupOperation, REQUEST).start("first");
    }

    @Override
    protected void assertApplied(ModelRun<BackupClusterModel> run) {
        FakeRepository repository = run.model().repository;
        StoredBackup taken = repository.backups.getLast();
        assertThat(repository.backupsOf(run.operation())).containsExactly(taken);
        assertThat(taken.label()).startsWith(NEWEST + "_");
        assertThat(taken.annotations()).containsEntry(BackupEntry.NOTE, "nightly");
        repository.assertRestorable(taken.label());
        assertThat(repository.labels()).containsExactly(KEPT, BASE, NEWEST, taken.label());
        assertThat(repository.directories()).isEqualTo(repository.labels());
        assertThat(repository.segments()).containsExactly(4, 6, 7, 8, 9, 10);
        assertThat(run.operation().result()).contains(taken.label());
        assertThat(run.model().events).isSubsetOf(EventKind.BACKUP_COMPLETED).hasSizeLessThan(2);
    }

    /// A complete backup stays. The next backup removes an aborted one, and completes the expiry.
    @Override
    protected void assertUndone(ModelRun<BackupClusterModel> run) throws InterruptedException {
        FakeRepository repository = run.model().repository;
        List<StoredBackup> taken = repository.backupsOf(run.operation());
        if (taken.isEmpty()) {
            assertThat(repository.labels()).hasSize(5).allSatisfy(repository::assertRestorable);
            assertThat(run.model().events).isEmpty();
        }

        assertThat(
                        run.model()
                                .request(RepositoryWiring::backupOperation, REQUEST)
                                .start("second")
                                .finish()
                                .state())
                .isEqualTo(OperationState.SUCCEEDED);

        assertThat(repository.backups).hasSize(4 + taken.size()).containsAll(taken);
        assertThat(repository.directories())
                .isEqualTo(repository.labels())
                .allSatisfy(repository::assertRestorable);
    }

    @Test
    void reportsTheBackup() throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();

        assertThat(run.finish().result()).isEqualTo(run.model().eventTexts.getFirst());
    }

    @Test
    @Tag("slow")
    void isCompletedByTheNextLeader() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    run.model().cluster.switchOver("db2");

                    assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertApplied(run);
                });
    }

    @Test
    void takesNoSecondBackupIfTheFirstCannotBeListedForAMoment() throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();
        run.move(2);
        run.model().repository.failing = _ -> true;
        run.move(1);
        run.model().repository.failing = _ -> false;

        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertApplied(run);
    }

    @Test
    void expiresNothingIfTheBackupFails() throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();
        FakeRepository repository = run.model().repository;
        repository.failing = "backup"::equals;

        assertThat(run.finish().result()).contains("Connection refused");
        assertThat(repository.labels()).hasSize(5).allSatisfy(repository::assertRestorable);
        assertThat(run.model().events).containsExactly(EventKind.BACKUP_FAILED);
    }
}
