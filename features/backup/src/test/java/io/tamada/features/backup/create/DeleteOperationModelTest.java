package io.tamada.features.backup.create;

import static io.tamada.features.backup.BackupClusterModel.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeleteOperationModelTest extends OperationContract<BackupClusterModel>
        implements RemovalContract {

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    public ModelRun<BackupClusterModel> start() {
        var model = BackupClusterModel.of(directory);
        model.addHistory();
        model.releaseOldBackups(4);
        return model.request(
                        RepositoryWiring::deleteOperation, new DeleteOperation.DeleteRequest(OLD))
                .start("first");
    }

    @Override
    public void assertApplied(ModelRun<BackupClusterModel> run) {
        RemovalContract.assertRemoved(run);
        assertThat(run.model().repository.segments()).containsExactly(4, 5, 6, 7, 8, 9);
        assertThat(run.operation().result()).isEqualTo("The backup " + OLD + " was deleted.");
    }

    @Override
    protected void assertUndone(ModelRun<BackupClusterModel> run) {
        RemovalContract.assertNothingRemoved(run);
    }

    @Test
    void removesNothingForAnUnknownLabel() throws InterruptedException {
        var request = new DeleteOperation.DeleteRequest("20260101-000000F");
        ModelRun<BackupClusterModel> run =
                start().model().request(RepositoryWiring::deleteOperation, request).start("second");

        assertThat(run.finish().result()).endsWith("has no backup 20260101-000000F.");
        assertUndone(run);
    }
}
