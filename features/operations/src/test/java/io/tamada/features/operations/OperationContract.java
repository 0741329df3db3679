package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The tests that every kind of operation must pass. The kind `X` has a subclass named
/// `XModelTest`, which `OperationModelsTest` enforces.
public abstract class OperationContract<M extends OperationModel> {
    /// Returns a run that has made no move, with a new model that behaves in the same way every
    /// time.
    protected abstract ModelRun<M> start();

    /// Asserts that the operation has had its whole effect.
    protected abstract void assertApplied(ModelRun<M> run) throws InterruptedException;

    /// Asserts the state in which a cancelled operation leaves the cluster.
    protected abstract void assertUndone(ModelRun<M> run) throws InterruptedException;

    @Test
    protected final void succeeds() throws InterruptedException {
        new ModelScenario<>(this::start).undisturbed(this::assertSucceeded);
    }

    /// The operation is repeated for each point, so the time grows with the square of its length.
    @Test
    @Tag("slow")
    protected final void succeedsWhereverItsRunnerDies() throws InterruptedException {
        new ModelScenario<>(this::start).killRunnerEverywhere(this::assertEndedAfterCrash);
    }

    @Test
    @Tag("slow")
    protected final void isUndoneOrCompletedWhereverItIsCancelled() throws InterruptedException {
        new ModelScenario<>(this::start)
                .cancelEverywhere(run -> {
                    if (run.operation().state() == OperationState.CANCELLED) {
                        assertUndone(run);
                    } else {
                        assertEndedAfterCrash(run);
                    }
                });
    }

    /// Whether the kind fails deliberately, and is undone, when its runner dies in this step.
    protected boolean givesUpAfterCrashIn(OperationStep step) {
        return false;
    }

    private void assertEndedAfterCrash(ModelRun<M> run) throws InterruptedException {
        if (run.operation().state() == OperationState.FAILED
                && run.operation().steps().stream()
                        .filter(OperationStep::executed)
                        .reduce((_, later) -> later)
                        .filter(this::givesUpAfterCrashIn)
                        .isPresent()) {
            assertUndone(run);
        } else {
            assertSucceeded(run);
        }
    }

    private void assertSucceeded(ModelRun<M> run) throws InterruptedException {
        assertThat(run.operation().state())
                .as(run.operation().result())
                .isEqualTo(OperationState.SUCCEEDED);
        assertApplied(run);
    }
}
