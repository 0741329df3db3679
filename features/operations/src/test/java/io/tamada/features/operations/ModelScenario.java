package io.tamada.features.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Supplier;

/// Repeats an operation once for every point at which its runner can die: after each check and each
/// execution, before an execution, and at the crash points of the [ModelCluster].
///
/// @param start returns a run that has made no move, with a new model. The model must behave in the
///     same way every time.
public record ModelScenario<M extends OperationModel>(Supplier<ModelRun<M>> start) {

    /// What a test does with a run, or asserts about it.
    public interface RunInspection<M extends OperationModel> {
        void accept(ModelRun<M> run) throws InterruptedException;
    }

    /// Runs the operation once without a fault.
    public void undisturbed(RunInspection<M> endState) throws InterruptedException {
        ModelRun<M> run = start.get();
        finish(run, endState);
    }

    /// Kills the runner at each point, and lets another runner finish the operation.
    public void killRunnerEverywhere(RunInspection<M> endState) throws InterruptedException {
        afterEveryCrash(run -> finish(run, endState));
    }

    /// Cancels the operation at each point, which must be accepted until the point of no return.
    public void cancelEverywhere(RunInspection<M> endState) throws InterruptedException {
        afterEveryCrash(run -> {
            boolean isPossible =
                    !run.operation().isPastPointOfNoReturn()
                            && !run.operation().state().isUndoing();
            assertThat(run.cancel()).isEqualTo(isPossible);
            finish(run, endState);
        });
    }

    /// Kills the runner at each point, and passes the unfinished run to the test, which can add a
    /// fault of its own.
    public void afterEveryCrash(RunInspection<M> continuation) throws InterruptedException {
        for (int point = 1; ; point++) {
            ModelRun<M> run = start.get();
            if (!run.runUntilCrash(point)) {
                assertFinished(run);
                return;
            }
            var step = run.operation().currentStep();
            try {
                continuation.accept(run);
            } catch (AssertionError failure) {
                throw new AssertionError(
                        "The runner died at point %d, in %s: %s"
                                .formatted(point, step, failure.getMessage()),
                        failure);
            }
        }
    }

    private void finish(ModelRun<M> run, RunInspection<M> endState) throws InterruptedException {
        run.finish();
        assertFinished(run);
        endState.accept(run);
    }

    private static void assertFinished(ModelRun<?> run) {
        assertThat(run.operation().state().isFinished()).as("%s", run.operation()).isTrue();
    }
}
