package io.tamada.features.imports.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.operations.ModelRun;
import io.tamada.features.operations.ModelScenario;
import io.tamada.features.operations.OperationContract;
import io.tamada.features.operations.model.OperationState;
import io.tamada.rest.api.ApiJson;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Assumptions;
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
        var model = new ImportModel(method);
        return ModelRun.start(model, "1", ApiJson.MAPPER.valueToTree(model.plan));
    }

    @Override
    protected void assertApplied(ModelRun<ImportModel> run) {
        ImportModel model = run.model();
        assertThat(model.target).isEqualTo(ImportSite.CopyStage.OPEN);
        assertThat(model.isBlocked).isEqualTo(method != ImportMethod.FILE);
        assertThat(List.of(model.hasSlot, model.hasMarks, model.hasLogin, model.isSubscribed))
                .containsOnly(false);
    }

    /// The feature deletes the login of an operation that has executed nothing.
    @Override
    protected void assertUndone(ModelRun<ImportModel> run) {
        ImportModel model = run.model();
        assertThat(model.target).isNull();
        assertThat(
                        List.of(
                                model.hasSlot,
                                model.hasSchema,
                                model.isBlocked,
                                model.hasLogin && run.operation().steps().getFirst().executed()))
                .containsOnly(false);
    }

    @Test
    void aFailoverAtAnyPointEndsWithAllRowsOrWithNothing() throws InterruptedException {
        new ModelScenario<>(this::start)
                .afterEveryCrash(
                        run -> {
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
    void anInterruptedFinishThatNobodyRepeatsLeavesTheSourceWritable() throws InterruptedException {
        Assumptions.assumeTrue(method == ImportMethod.LOGICAL);
        new ModelScenario<>(this::start)
                .afterEveryCrash(
                        run -> {
                            boolean isSealed =
                                    run.model().stage().compareTo(ImportSite.CopyStage.SEALED) >= 0;
                            run.model().wantsFinish = false;
                            run.move(40);
                            assertThat(run.model().isBlocked).isEqualTo(isSealed);
                            assertThat(run.operation().state())
                                    .isEqualTo(
                                            isSealed
                                                    ? OperationState.SUCCEEDED
                                                    : OperationState.RUNNING);
                        });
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
        assertThat(run.model().target).isNull();
        run.model().isReachable = true;
        assertThat(run.finish().state()).isEqualTo(OperationState.CANCELLED);
        assertUndone(run);
    }
}
