package io.tamada.features.imports.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.SamplePlans;
import io.tamada.features.operations.ModelCluster;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(ImportMethod.class)
class ImportOperationModelTest extends OperationContract<ImportModel> {

    private final ImportMethod method;

    ImportOperationModelTest(ImportMethod method) {
        this.method = method;
    }

    @Override
    protected ModelRun<ImportModel> start() {
        return new ImportModel(new ModelCluster("a", "b"), SamplePlans.of(method))
                .request()
                .start("1");
    }

    @Override
    protected void assertApplied(ModelRun<ImportModel> run) {
        ImportCases.assertImported(run.model());
    }

    @Override
    protected void assertUndone(ModelRun<ImportModel> run) {
        ImportCases.assertRemoved(run.model(), run.operation());
    }

    @Test
    @Tag("slow")
    void aFailoverAtAnyPointEndsWithAllRowsOrWithNothing() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    run.model().loseLatestCommits();
                    if (run.finish().state() == OperationState.SUCCEEDED) {
                        assertApplied(run);
                    } else {
                        assertThat(run.operation().result())
                                .startsWith("A failover has lost the end of the copy");
                        assertUndone(run);
                    }
                });
    }

    @Test
    @Tag("slow")
    void anInterruptedFinishThatNobodyRepeatsLeavesTheSourceWritable() throws InterruptedException {
        Assumptions.assumeTrue(method == ImportMethod.LOGICAL);
        new ModelScenario<>(this::start)
                .afterEveryCrash(run -> {
                    boolean isSealed =
                            run.model().stage().compareTo(ImportSite.CopyStage.SEALED) >= 0;
                    run.model().wantsFinish = false;
                    run.move(40);
                    assertThat(run.model().isBlocked).isEqualTo(isSealed);
                    assertThat(run.operation().state())
                            .isEqualTo(
                                    isSealed ? OperationState.SUCCEEDED : OperationState.RUNNING);
                });
    }

    @Test
    void aSwitchoverKeepsTheCopy() throws InterruptedException {
        ModelRun<ImportModel> run = start();
        var _ = run.runUntil(_ -> run.model().stage() == ImportSite.CopyStage.VERIFIED);
        ModelCluster cluster = run.model().cluster();
        cluster.switchOver(cluster.standbys().getFirst().name);
        assertThat(run.finish().state()).isEqualTo(OperationState.SUCCEEDED);
        assertThat(run.model().copies).isOne();
        assertApplied(run);
    }

    @Test
    void aCancellationWaitsForAnUnreachableSourceWithoutKeepingTheCopy()
            throws InterruptedException {
        Assumptions.assumeTrue(method != ImportMethod.FILE);
        ModelRun<ImportModel> run = start();
        var _ = run.runUntil(_ -> run.model().stage() == ImportSite.CopyStage.VERIFIED);
        run.model().isReachable = false;
        assertThat(run.cancel()).isTrue();
        assertThat(Objects.requireNonNull(run.finish().currentStep()).message())
                .contains(run.model().plan.cleanup());
        assertThat(run.model().target()).isNull();
        run.model().isReachable = true;
        assertThat(run.finish().state()).isEqualTo(OperationState.CANCELLED);
        assertUndone(run);
    }
}
