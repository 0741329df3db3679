package io.tamada.rest.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/// Adapts the generated schemas to OpenAPI 3.1 and to the way in which [ApiJson] writes records.
final class SchemaConventions {

    private SchemaConventions() {}

    /// Changes a schema and the schemas in it.
    static void apply(JsonNode node) {
        if (!(node instanceof ObjectNode schema)) {
            return;
        }
        liftOwnProperties(schema);
        // A nullable component is omitted, unless it is marked as required: then it is written as
        // null.
        for (JsonNode name : schema.path("required")) {
            if (schema.path("properties").path(name.asText()) instanceof ObjectNode field
                    && field.has("nullable")
                    && field.path("type").isTextual()) {
                String type = field.path("type").asText();
                field.putArray("type").add(type).add("null");
            }
        }
        schema.remove("nullable");
        // The generator describes Object as a JSON object, but a list or a map of it has any
        // values.
        for (String element : List.of("items", "additionalProperties")) {
            if (schema.path(element) instanceof ObjectNode values
                    && values.size() == 1
                    && values.path("type").asText().equals("object")) {
                values.removeAll();
            }
            apply(schema.path(element));
        }
        for (String children : List.of("properties", "allOf", "anyOf", "oneOf")) {
            schema.path(children).forEach(SchemaConventions::apply);
        }
    }

    /// For a record that extends another schema with `allOf`, the generator puts the record's own
    /// properties into the last element of `allOf`, and does not convert their names.
    private static void liftOwnProperties(ObjectNode schema) {
        if (schema.path("allOf") instanceof ArrayNode parts
                && parts.path(parts.size() - 1).has("properties")) {
            ObjectNode properties = schema.withObjectProperty("properties");
            parts.remove(parts.size() - 1)
                    .path("properties")
                    .forEachEntry((name, field) -> properties.set(snakeCase(name), field));
            JsonNode required = schema.path("required");
            ArrayNode converted = schema.putArray("required");
            required.forEach(name -> converted.add(snakeCase(name.asText())));
        }
    }

    private static String snakeCase(String name) {
        return PropertyNamingStrategies.SnakeCaseStrategy.INSTANCE.translate(name);
    }
}
