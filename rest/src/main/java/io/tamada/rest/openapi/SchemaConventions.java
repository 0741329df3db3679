package io.tamada.rest.openapi;

import io.tamada.rest.api.ApiJson;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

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
            if (schema.path("properties").path(name.asString("")) instanceof ObjectNode field
                    && field.has("nullable")
                    && field.path("type").isString()) {
                String type = field.path("type").asString("");
                field.putArray("type").add(type).add("null");
            }
        }
        schema.remove("nullable");
        // The generator describes Object as a JSON object, but a list or a map of it has any
        // values.
        for (String element : List.of("items", "additionalProperties")) {
            if (schema.path(element) instanceof ObjectNode values && describesAnyObject(values)) {
                values.removeAll();
            }
            apply(schema.path(element));
        }
        for (String children : List.of("properties", "allOf", "anyOf", "oneOf")) {
            schema.path(children).forEach(SchemaConventions::apply);
        }
    }

    private static boolean describesAnyObject(ObjectNode schema) {
        int keywords = schema.path("additionalProperties").isBoolean() ? 2 : 1;
        return schema.size() == keywords && schema.path("type").asString("").equals("object");
    }

    /// For a record that extends another schema with `allOf`, the generator puts the record's own
    /// properties into the last element of `allOf`, and does not convert their names.
    private static void liftOwnProperties(ObjectNode schema) {
        if (schema.path("allOf") instanceof ArrayNode parts
                && parts.path(parts.size() - 1).has("properties")) {
            ObjectNode properties = schema.withObjectProperty("properties");
            parts.remove(parts.size() - 1)
                    .path("properties")
                    .forEachEntry((name, field) -> properties.set(ApiJson.fieldName(name), field));
            JsonNode required = schema.path("required");
            ArrayNode converted = schema.putArray("required");
            required.forEach(name -> converted.add(ApiJson.fieldName(name.asString(""))));
        }
    }
}
