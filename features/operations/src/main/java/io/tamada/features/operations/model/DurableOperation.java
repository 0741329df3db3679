package io.tamada.features.operations.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A task of several steps that is stored in etcd, so that any agent can continue it.
///
/// @param actor who started the operation.
/// @param parameters the request, in a form that the kind defines. Everybody who can read the REST
///     API can read the parameters, so they must not contain a secret.
/// @param notes what the steps have recorded for later checks and for other runners.
/// @param problem why an operation that cannot be given up is repeating a step; empty otherwise.
/// @param result the final message. While steps are being undone, it is the reason for that.
/// @param unknownFields fields of a later release, which are written back unchanged.
@RecordBuilder
public record DurableOperation(
        String id,
        String kind,
        String actor,
        JsonNode parameters,
        OperationState state,
        List<OperationStep> steps,
        Map<String, String> notes,
        String problem,
        String result,
        Instant startedAt,
        Instant updatedAt,
        Map<String, JsonNode> unknownFields)
        implements DurableOperationBuilder.With {

    public DurableOperation {
        steps = List.copyOf(steps);
        notes = Map.copyOf(notes);
        unknownFields = Map.copyOf(unknownFields);
    }

    /// Returns an operation of which no step has begun.
    public static DurableOperation planned(
            String id,
            String kind,
            String actor,
            JsonNode parameters,
            List<OperationStep> steps,
            Instant now) {
        return new DurableOperation(
                id,
                kind,
                actor,
                parameters,
                OperationState.RUNNING,
                steps,
                Map.of(),
                "",
                "",
                now,
                now,
                Map.of());
    }

    /// Returns the index of the step that is run or undone next, or -1 if there is none. Steps are
    /// undone in reverse order, and only if their action may have been executed.
    public int currentIndex() {
        if (state == OperationState.RUNNING) {
            for (int i = 0; i < steps.size(); i++) {
                if (!steps.get(i).state().isComplete()) {
                    return i;
                }
            }
        } else if (state.isUndoing()) {
            for (int i = steps.size() - 1; i >= 0; i--) {
                if (steps.get(i).executed() && steps.get(i).state() != StepState.UNDONE) {
                    return i;
                }
            }
        }
        return -1;
    }

    public @Nullable OperationStep currentStep() {
        int index = currentIndex();
        return index < 0 ? null : steps.get(index);
    }

    public boolean isPastPointOfNoReturn() {
        return steps.stream()
                .anyMatch(step ->
                        step.irreversible() && (step.executed() || step.state().isComplete()));
    }

    public boolean isCancellationAccepted() {
        return state == OperationState.CANCELLING || state == OperationState.CANCELLED;
    }

    /// Explains why a cancellation was not accepted.
    public String cancellationRefusal() {
        return "Operation %s cannot be cancelled, because %s."
                .formatted(
                        id,
                        switch (state) {
                            case RUNNING -> "it has passed its point of no return";
                            case UNDOING, CANCELLING -> "its steps are already being undone";
                            case SUCCEEDED, FAILED, CANCELLED -> "it has already finished";
                            case UNKNOWN -> "this release of Tamada cannot read its record";
                        });
    }

    /// Whether the agent of this member may work on the current step.
    public boolean mayRunOn(String member) {
        OperationStep step = currentStep();
        return step != null && (step.node() == null || step.node().equals(member));
    }
}
