package io.tamada.features.operations.store;

import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationState;
import io.tamada.features.operations.model.OperationStep;
import io.tamada.features.operations.model.StepState;
import io.tamada.rest.control.JsonBody;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The stored form of an operation: a JSON object with a version.
///
/// Agents of different releases share the records. A release may add fields within a version,
/// because unknown fields are kept. A change that older agents must not ignore needs a new version.
final class OperationCodec {

    private static final int VERSION = 1;

    private static final Set<String> OPERATION_FIELDS =
            Set.of(
                    "version",
                    "id",
                    "kind",
                    "actor",
                    "parameters",
                    "state",
                    "steps",
                    "notes",
                    "problem",
                    "result",
                    "started_at",
                    "updated_at");

    private static final Set<String> STEP_FIELDS =
            Set.of(
                    "action",
                    "target",
                    "description",
                    "node",
                    "irreversible",
                    "timeout_ms",
                    "state",
                    "executed",
                    "failures",
                    "error",
                    "message");

    private OperationCodec() {}

    static String encode(DurableOperation operation) {
        ObjectNode json =
                JsonBody.empty()
                        .put("version", VERSION)
                        .put("id", operation.id())
                        .put("kind", operation.kind())
                        .put("actor", operation.actor())
                        .put("state", operation.state().label())
                        .put("problem", operation.problem())
                        .put("result", operation.result())
                        .put("started_at", operation.startedAt().toString())
                        .put("updated_at", operation.updatedAt().toString());
        json.set("parameters", operation.parameters());
        new TreeMap<>(operation.notes()).forEach(json.putObject("notes")::put);
        ArrayNode steps = json.putArray("steps");
        for (OperationStep step : operation.steps()) {
            steps.addObject()
                    .put("action", step.action())
                    .put("target", step.target())
                    .put("description", step.description())
                    .put("node", step.node())
                    .put("irreversible", step.irreversible())
                    .put("timeout_ms", step.timeout().toMillis())
                    .put("state", step.state().label())
                    .put("executed", step.executed())
                    .put("failures", step.failures())
                    .put("error", step.error())
                    .put("message", step.message())
                    .setAll(step.unknownFields());
        }
        json.setAll(operation.unknownFields());
        return json.toString();
    }

    /// Never fails. A record that this release cannot interpret has the state `UNKNOWN`.
    static DurableOperation decode(String id, String text) {
        ObjectNode json = Objects.requireNonNullElseGet(JsonBody.parse(text), JsonBody::empty);
        OperationState state = constant(OperationState.values(), json.path("state"));
        boolean understood = json.path("version").asInt(0) == VERSION;
        List<OperationStep> steps = new ArrayList<>();
        for (JsonNode step : json.path("steps")) {
            StepState stepState = constant(StepState.values(), step.path("state"));
            understood &= stepState != null;
            steps.add(step(step, stepState == null ? StepState.PENDING : stepState));
        }
        Map<String, String> notes = new HashMap<>();
        json.path("notes")
                .properties()
                .forEach(note -> notes.put(note.getKey(), note.getValue().asString("")));
        DurableOperation operation =
                new DurableOperation(
                        id,
                        json.path("kind").asString(""),
                        json.path("actor").asString(""),
                        json.has("parameters") ? json.path("parameters") : JsonBody.empty(),
                        understood && state != null ? state : OperationState.UNKNOWN,
                        steps,
                        notes,
                        json.path("problem").asString(""),
                        json.path("result").asString(""),
                        instant(json.path("started_at")),
                        instant(json.path("updated_at")),
                        unknownFields(json, OPERATION_FIELDS));
        return operation.state().isFinished() || operation.currentStep() != null
                ? operation
                : operation.withState(OperationState.UNKNOWN);
    }

    private static OperationStep step(JsonNode json, StepState state) {
        return new OperationStep(
                json.path("action").asString(""),
                json.path("target").asString(""),
                json.path("description").asString(""),
                json.path("node").stringValue(null),
                json.path("irreversible").asBoolean(false),
                Duration.ofMillis(json.path("timeout_ms").asLong(0)),
                state,
                json.path("executed").asBoolean(false),
                json.path("failures").asInt(0),
                json.path("error").asString(""),
                json.path("message").asString(""),
                unknownFields(json, STEP_FIELDS));
    }

    private static Map<String, JsonNode> unknownFields(JsonNode json, Set<String> known) {
        return json.properties().stream()
                .filter(field -> !known.contains(field.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static <E extends Enum<E>> @Nullable E constant(E[] constants, JsonNode label) {
        for (E constant : constants) {
            if (constant.name().equalsIgnoreCase(label.asString(""))) {
                return constant;
            }
        }
        return null;
    }

    private static Instant instant(JsonNode text) {
        try {
            return Instant.parse(text.asString(""));
        } catch (DateTimeException _) {
            return Instant.EPOCH;
        }
    }
}
