package io.tamada.features.topology.change;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.rest.api.ApiJson;
import java.util.List;

/// What an operation is about. It is stored as the target of the first step.
///
/// @param expands whether the change is an expansion, which can be rolled back after it has ended.
/// @param nodes the nodes afterward.
record ChangeSummary(
        String title,
        int fromStage,
        int toStage,
        boolean expands,
        boolean backsUp,
        List<String> nodes) {

    static ChangeSummary of(DurableOperation operation) {
        return ApiJson.convert(
                ApiJson.parse(operation.steps().getFirst().target()), ChangeSummary.class);
    }

    String text() {
        return fromStage == toStage
                ? "%s (stage %d)".formatted(title, toStage)
                : "%s (stage %d to %d)".formatted(title, fromStage, toStage);
    }
}
