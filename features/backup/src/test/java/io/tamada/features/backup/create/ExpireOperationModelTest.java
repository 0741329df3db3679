package io.tamada.features.backup.create;

import static io.tamada.features.backup.BackupClusterModel.OLD;
import static io.tamada.features.backup.BackupClusterModel.OLD_DIFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.RepositoryWiring;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.OperationContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpireOperationModelTest extends OperationContract<BackupClusterModel>
        implements RemovalContract {

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    private static final String REMOVAL = "2 backups and 4.0 MB of WAL";

    @Override
    public ModelRun<BackupClusterModel> start() {
        var model = BackupClusterModel.of(directory);
        model.addHistory();
        model.releaseOldBackups(6);
        return model.request(
                        RepositoryWiring::expireOperation,
                        new ExpireOperation.ExpireRequest(null, false, null))
                .start("first");
    }

    @Override
    public void assertApplied(ModelRun<BackupClusterModel> run) {
        RemovalContract.assertRemoved(run);
        assertThat(run.model().repository.segments()).containsExactly(4, 6, 7, 8, 9);
        assertThat(run.operation().result()).isEqualTo("Removed " + REMOVAL + ".");
        assertThat(run.model().eventTexts).isSubsetOf("An expiry has removed " + REMOVAL + ".");
    }

    @Override
    protected void assertUndone(ModelRun<BackupClusterModel> run) {
        RemovalContract.assertNothingRemoved(run);
    }

    @Test
    void removesNothingInADryRun() throws InterruptedException {
        var request = new ExpireOperation.ExpireRequest(null, true, null);
        ModelRun<BackupClusterModel> run =
                start().model().request(RepositoryWiring::expireOperation, request).start("second");

        assertThat(run.finish().notes())
                .containsEntry(ExpireOperation.REMOVAL, REMOVAL)
                .containsEntry(ExpireOperation.EXPIRED, OLD + " " + OLD_DIFF);
        assertThat(run.operation().isPastPointOfNoReturn()).isFalse();
        assertUndone(run);
    }
}
