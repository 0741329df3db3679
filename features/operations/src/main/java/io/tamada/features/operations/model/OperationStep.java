package io.tamada.features.operations.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One step of a durable operation: what was planned, and how far it has come.
///
/// @param action the name of a [StepAction] of the operation's kind.
/// @param target what the action works on, such as the name of a member; it may be empty.
/// @param node the only member whose agent may run and undo this step; null for any member.
/// @param irreversible whether executing this step passes the point of no return.
/// @param timeout how long one runner may work on the step before the step fails.
/// @param executed whether the action may have been executed. It is stored before the execution.
/// @param failures how often the execution has failed.
/// @param error the reason of the latest failed execution; empty if there was none.
/// @param message what the step is doing or waiting for, or its result.
/// @param unknownFields fields of a later release, which are written back unchanged.
@RecordBuilder
public record OperationStep(
        String action,
        String target,
        String description,
        @Nullable String node,
        boolean irreversible,
        Duration timeout,
        StepState state,
        boolean executed,
        int failures,
        String error,
        String message,
        Map<String, JsonNode> unknownFields)
        implements OperationStepBuilder.With {

    public OperationStep {
        unknownFields = Map.copyOf(unknownFields);
    }

    /// Returns a planned step that any member may run and that can be undone. Use `withNode` and
    /// `withIrreversible` to change that.
    public static OperationStep of(
            String action, String target, String description, Duration timeout) {
        return new OperationStep(
                action,
                target,
                description,
                null,
                false,
                timeout,
                StepState.PENDING,
                false,
                0,
                "",
                "",
                Map.of());
    }
}
