package io.tamada.features.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.FakeRepository;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.backup.catalog.RepositoryNumber;
import io.tamada.features.backup.create.BackupRequest;
import io.tamada.features.backup.create.TakeBackupStep;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.ResourceClaims;
import io.tamada.platform.dependency.ClusterResource;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A backup to the second repository, whose retention period is shorter than the first one's.
class SecondOperationModelTest extends OperationContract<BackupClusterModel> {

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<BackupClusterModel> start() {
        var model = BackupClusterModel.of(directory, RepositoryNumber.SECOND);
        model.addHistory();
        model.releaseOldBackups(6);
        model.repositoryAt("/mnt/first").failing =
                command -> {
                    throw new AssertionError("The first repository was used by " + command);
                };
        return model.request(
                        RepositoryWiring::backupOperation, new BackupRequest(false, false, null))
                .start("first");
    }

    @Override
    protected void assertApplied(ModelRun<BackupClusterModel> run) {
        FakeRepository repository = run.model().repository;
        assertThat(run.operation().kind()).isEqualTo("second-backup");
        assertThat(repository.backupsOf(run.operation())).hasSize(1);
        assertThat(repository.labels())
                .doesNotContain(BackupClusterModel.OLD)
                .allSatisfy(repository::assertRestorable);
    }

    @Override
    protected void assertUndone(ModelRun<BackupClusterModel> run) {
        run.model().repository.assertRestorable(BackupClusterModel.NEWEST);
    }

    @Test
    void onlyAnOperationThatStopsTheServersWaitsForTheFirstRepository() {
        assertThat(replaced(ClusterResource.REPOSITORY))
                .containsExactly(ClusterResource.SECOND_REPOSITORY);
        assertThat(replaced(ClusterResource.REPOSITORY, ClusterResource.DATA))
                .containsExactlyInAnyOrder(
                        ClusterResource.REPOSITORY,
                        ClusterResource.SECOND_REPOSITORY,
                        ClusterResource.DATA);
    }

    private static Set<ClusterResource> replaced(ClusterResource... ofFirst) {
        var plan =
                new PlanResult.Planned(
                        List.of(TakeBackupStep.planned("")),
                        ResourceClaims.replacing(ofFirst),
                        List.of());
        return ((PlanResult.Planned) RepositoryClaims.apply(RepositoryNumber.SECOND, plan))
                .claims()
                .replaces();
    }
}
