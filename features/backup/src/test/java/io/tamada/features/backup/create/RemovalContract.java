package io.tamada.features.backup.create;

import static io.tamada.features.backup.BackupClusterModel.BASE;
import static io.tamada.features.backup.BackupClusterModel.KEPT;
import static io.tamada.features.backup.BackupClusterModel.NEWEST;
import static io.tamada.features.backup.BackupClusterModel.OLD;
import static io.tamada.features.backup.BackupClusterModel.OLD_DIFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.model.OperationState;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tests of an operation that removes the backup `OLD` with its differential backup.
interface RemovalContract {

    ModelRun<BackupClusterModel> start();

    void assertApplied(ModelRun<BackupClusterModel> run);

    static void assertRemoved(ModelRun<BackupClusterModel> run) {
        FakeRepository repository = run.model().repository;
        assertThat(repository.labels()).containsExactly(KEPT, BASE, NEWEST);
        assertThat(repository.directories()).containsExactly(KEPT, BASE, NEWEST);
        assertThat(run.model().events).isSubsetOf(EventKind.BACKUP_DELETED).hasSizeLessThan(2);
    }

    static void assertNothingRemoved(ModelRun<BackupClusterModel> run) {
        FakeRepository repository = run.model().repository;
        List.of(OLD, OLD_DIFF).forEach(repository::assertRestorable);
        assertThat(repository.segments()).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
        assertThat(run.model().events).isEmpty();
    }

    @Test
    default void reportsTheRemoval() throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();
        run.finish();

        assertThat(run.model().events).containsExactly(EventKind.BACKUP_DELETED);
    }

    @Test
    @Tag("slow")
    default void succeedsInAFullRepositoryWhereverItsRunnerDies() throws InterruptedException {
        new ModelScenario<>(
                        () -> {
                            ModelRun<BackupClusterModel> run = start();
                            run.model().repository.isFull = true;
                            return run;
                        })
                .killRunnerEverywhere(run -> {
                    assertThat(run.operation().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertApplied(run);
                });
    }

    /// An operation that kept trying would hold the lock, and so prevent all backups.
    @ParameterizedTest
    @ValueSource(strings = {"info", "repo-rm", "expire"})
    default void endsIfACommandKeepsFailing(String command) throws InterruptedException {
        ModelRun<BackupClusterModel> run = start();
        run.move(1);
        run.model().repository.failing = command::equals;

        assertThat(run.finish().state()).isEqualTo(OperationState.FAILED);
        assertThat(run.operation().result()).contains("Connection refused", "Repeat the command");
    }
}
