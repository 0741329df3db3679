package io.tamada.features.topology.change;

import io.tamada.command.ReadableUnits;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.topology.plan.ClusterShape;
import io.tamada.features.topology.plan.TopologySettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Notices that a step makes no progress.
final class StallWatch {
    private record ProgressMark(String step, long progress, Monotonic at) {}

    private final TimeSource clock;
    private @Nullable ProgressMark mark;

    StallWatch(TimeSource clock) {
        this.clock = clock;
    }

    /// Returns a sentence if the step has made no progress for the configured time, and otherwise
    /// null. Only a new maximum is progress, so a clone that keeps starting over makes none. The
    /// time begins again on another runner.
    synchronized @Nullable String stall(
            DurableOperation operation, ClusterShape shape, long progress) {
        Monotonic now = clock.now();
        String step = keyOf(operation);
        if (mark == null || !mark.step().equals(step) || progress > mark.progress()) {
            mark = new ProgressMark(step, progress, now);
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
}
