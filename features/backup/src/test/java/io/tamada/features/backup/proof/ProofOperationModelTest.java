package io.tamada.features.backup.proof;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.EventKind;
import io.tamada.features.backup.BackupClusterModel;
import io.tamada.features.backup.MemoryDirectory;
import io.tamada.features.backup.report.ProofResult;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProofOperationModelTest extends OperationContract<ProofModel> {

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    @Override
    protected ModelRun<ProofModel> start() {
        var backups = BackupClusterModel.of(directory);
        backups.addHistory();
        return new ProofModel(backups).request().start("first");
    }

    @Override
    protected void assertApplied(ModelRun<ProofModel> run) {
        assertSuccessIsRecorded(run);
        assertThat(run.model().restores).containsExactly("db2");
    }

    /// A cancellation is not a failure, but the schedule must know about the attempt.
    @Override
    protected void assertUndone(ModelRun<ProofModel> run) {
        ProofModel model = run.model();
        ProofResult result = model.find(ProofResult.RECORD, ProofResult.class);
        assertThat(result == null || result.succeeded()).as("%s", result).isTrue();
        assertThat(model.find(ProofAttempt.RECORD, ProofAttempt.class) != null)
                .as("the attempt is recorded")
                .isEqualTo(run.operation().steps().getFirst().executed());
        assertEnded(model, EventKind.PROOF_SUCCEEDED);
    }

    @Test
    void reportsTheSuccess() throws InterruptedException {
        ModelRun<ProofModel> run = start();
        run.finish();

        assertThat(run.model().backups.events).containsExactly(EventKind.PROOF_SUCCEEDED);
    }

    @Test
    @Tag("slow")
    void repeatsTheWorkWhoseResultARestartedAgentHasLost() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    run.model().restartAgents();

                    assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
                    assertSuccessIsRecorded(run);
                    assertThat(run.model().restores).containsOnly("db2").hasSizeLessThan(3);
                });
    }

    @Test
    @Tag("slow")
    void recordsAFailureWhereverItsRunnerDies() throws InterruptedException {
        var scenario =
                new ModelScenario<>(() -> {
                    ModelRun<ProofModel> run = start();
                    run.model().isBackupDamaged = true;
                    return run;
                });

        scenario.undisturbed(run ->
                assertThat(run.model().backups.events).containsExactly(EventKind.PROOF_FAILED));
        scenario.killRunnerEverywhere(run -> {
            assertThat(run.operation().state()).isEqualTo(OperationState.FAILED);
            assertRecorded(run.model(), false, "The backup is damaged.");
            assertEnded(run.model(), EventKind.PROOF_FAILED);
        });
    }

    private static void assertSuccessIsRecorded(ModelRun<ProofModel> run) {
        assertThat(run.operation().result()).isEqualTo(ProofModel.PASSED);
        assertRecorded(run.model(), true, ProofModel.PASSED);
        assertEnded(run.model(), EventKind.PROOF_SUCCEEDED);
    }

    private static void assertRecorded(ProofModel model, boolean succeeded, String message) {
        assertThat(Objects.requireNonNull(model.find(ProofResult.RECORD, ProofResult.class)))
                .returns(succeeded, ProofResult::succeeded)
                .returns("db2", ProofResult::member)
                .returns(BackupClusterModel.NEWEST, ProofResult::backup)
                .returns(message, ProofResult::message);
        assertThat(Objects.requireNonNull(model.find(ProofAttempt.RECORD, ProofAttempt.class)))
                .returns("first", ProofAttempt::operation)
                .returns(succeeded, ProofAttempt::succeeded);
    }

    private static void assertEnded(ProofModel model, EventKind event) {
        assertThat(model.backups.events).isSubsetOf(event).hasSizeLessThan(2);
        assertThat(model.backups.localRepository("db2").directory().resolve("proof"))
                .doesNotExist();
    }
}
