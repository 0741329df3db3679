package io.tamada.features.operations.model;

import io.tamada.rest.api.ApiJson;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;

/// Reads the parameters of an operation into a record.
public final class OperationParameters {

    private OperationParameters() {}

    /// Reads the parameters of a stored operation, to which a later release may have added fields.
    public static <T> T of(DurableOperation operation, Class<T> type) {
        return ApiJson.convert(operation.parameters(), type);
    }

    /// Plans with the parameters of a request, or refuses them if a field is unknown or mistyped.
    public static <T> PlanResult plan(
            JsonNode parameters, Class<T> type, Function<T, PlanResult> planner) {
        T request;
        try {
            request =
                    ApiJson.MAPPER
                            .readerFor(type)
                            .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                            .readValue(parameters);
        } catch (JacksonException _) {
            return new PlanResult.InvalidParameters(
                    "parameters: found an unknown field or a value of the wrong type, expected the fields "
                            + Stream.of(type.getRecordComponents())
                                    .map(field -> ApiJson.fieldName(field.getName()))
                                    .collect(Collectors.joining(", ")));
        }
        return planner.apply(request);
    }
}
