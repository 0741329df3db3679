package io.tamada.features.topology.change;

import io.tamada.command.ReadableUnits;
import io.tamada.core.cluster.EventKind;
import io.tamada.core.time.Monotonic;
import io.tamada.features.api.ClusterEventRecorder;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepAction;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.TopologySettings;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A step that is repeated while etcd or a member is unavailable, and that notices a lack of
/// progress.
abstract class TopologyStep implements StepAction {

    /// A check asks etcd and every member, which would slow down a node that is starting.
    private static final Duration CHECK_PAUSE = Duration.ofMillis(400);

    private record ProgressMark(long progress, Monotonic at) {}

    final ClusterGateway gateway;

    private String watchedStep = "";
    private @Nullable ProgressMark mark;

    TopologyStep(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    abstract StepCheck inspect(DurableOperation operation, OperationStep step)
            throws IOException, InterruptedException;

    abstract void apply(DurableOperation operation, OperationStep step)
            throws IOException, InterruptedException;

    @Override
    public final StepCheck check(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        StepCheck result;
        try {
            result = inspect(operation, step);
        } catch (ProblemException | IOException failure) {
            result = StepCheck.waiting(String.valueOf(failure.getMessage()));
        }
        if (result.finding() == StepCheck.StepFinding.WAIT) {
            Thread.sleep(CHECK_PAUSE);
        }
        return result;
    }

    @Override
    public final ExecutionResult execute(DurableOperation operation, OperationStep step)
            throws InterruptedException {
        try {
            apply(operation, step);
            return new ExecutionResult.Finished();
        } catch (ProblemException | IOException failure) {
            return new ExecutionResult.Unsuccessful(String.valueOf(failure.getMessage()));
        }
    }

    /// Returns a sentence if the step has made no progress for the configured time, and otherwise
    /// null. Only a new maximum is progress, so a clone that keeps starting over makes none. The
    /// time begins again on another runner.
    final synchronized @Nullable String stall(
            DurableOperation operation, ClusterShape shape, long progress) {
        Monotonic now = gateway.context().clock().now();
        String step = keyOf(operation);
        if (mark == null || !watchedStep.equals(step) || progress > mark.progress()) {
            watchedStep = step;
            mark = new ProgressMark(progress, now);
        }
        Duration timeout = shape.values().get(TopologySettings.PROGRESS_TIMEOUT);
        return now.isBefore(mark.at().plus(timeout))
                ? null
                : "There was no progress for %s.".formatted(ReadableUnits.duration(timeout));
    }

    /// Identifies the current step, and whether it is being run or undone.
    static String keyOf(DurableOperation operation) {
        return "%s/%d/%b"
                .formatted(operation.id(), operation.currentIndex(), operation.state().isUndoing());
    }

    final void record(EventKind kind, String text, DurableOperation operation) {
        ClusterEventRecorder events = gateway.context().features().find(ClusterEventRecorder.class);
        if (events != null) {
            events.record(kind, "", text, operation.actor());
        }
    }
}
