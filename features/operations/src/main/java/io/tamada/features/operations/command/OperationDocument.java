package io.tamada.features.operations.command;

import io.tamada.dcs.codec.ViewerFilter;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.store.StoredOperation;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// A durable operation in the REST API and in the JSON output of commands.
///
/// @param state `running`, `cancelling`, `undoing`, `succeeded`, `failed`, `cancelled`, or
///     `unknown` for a record that a later release has written.
/// @param runner the member whose agent runs the operation; absent if there is none.
/// @param currentStep the number of the step that is being run or undone, starting at 1.
/// @param cancellable whether the operation is running and before its point of no return.
/// @param problem why the current step keeps failing, if the operation cannot be given up.
/// @param result the final message, or the reason why the steps are being undone.
/// @param warnings present only in the response to the request that has started the operation.
public record OperationDocument(
        String id,
        String kind,
        String actor,
        JsonNode parameters,
        String state,
        @Nullable String runner,
        @Nullable Integer currentStep,
        boolean cancellable,
        @Nullable String problem,
        @Nullable String result,
        Instant startedAt,
        Instant updatedAt,
        List<StepDocument> steps,
        @Nullable List<String> warnings) {

    public static final String PATH = "/v1/operations";

    /// @param state `pending`, `running`, `done`, `skipped`, `failed`, `undoing` or `undone`.
    /// @param node the only member that may run the step.
    /// @param irreversible whether the step is a point of no return.
    public record StepDocument(
            String description,
            String state,
            @Nullable String message,
            @Nullable String node,
            boolean irreversible,
            long timeoutSeconds) {}

    /// @param operations the oldest first.
    public record OperationList(List<OperationDocument> operations) {

        public static OperationList of(List<StoredOperation> stored) {
            return new OperationList(stored.stream().map(OperationDocument::of).toList());
        }
    }

    public static OperationDocument of(StoredOperation stored) {
        return of(stored.operation(), stored.runner(), List.of());
    }

    public static OperationDocument of(
            DurableOperation operation, @Nullable String runner, List<String> warnings) {
        return new OperationDocument(
                operation.id(),
                operation.kind(),
                operation.actor(),
                operation.parameters(),
                operation.state().label(),
                runner,
                operation.currentIndex() < 0 ? null : operation.currentIndex() + 1,
                operation.state() == OperationState.RUNNING && !operation.isPastPointOfNoReturn(),
                nullIfEmpty(operation.problem()),
                nullIfEmpty(operation.result()),
                operation.startedAt().truncatedTo(ChronoUnit.MILLIS),
                operation.updatedAt().truncatedTo(ChronoUnit.MILLIS),
                operation.steps().stream()
                        .map(step ->
                                new StepDocument(
                                        step.description(),
                                        step.state().label(),
                                        nullIfEmpty(step.message()),
                                        step.node(),
                                        step.irreversible(),
                                        step.timeout().toSeconds()))
                        .toList(),
                warnings.isEmpty() ? null : warnings);
    }

    /// Returns the document without the credentials that its parameters may contain.
    public OperationDocument redacted() {
        return new OperationDocument(
                id,
                kind,
                actor,
                ViewerFilter.operationParameters(parameters),
                state,
                runner,
                currentStep,
                cancellable,
                problem,
                result,
                startedAt,
                updatedAt,
                steps,
                warnings);
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }
}
