package io.tamada.rest.control;

import io.tamada.core.cluster.BooleanSetting;
import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.ApiJson;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/// The JSON object that a command carries.
public final class JsonBody {

    /// Decimals stay as they were written, so that a configuration reads back as it was sent.
    private static final JsonMapper JSON =
            BoundedJson.mapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private JsonBody() {}

    /// The result of parsing the body that a client has sent.
    sealed interface ParseResult {

        record Parsed(ObjectNode object) implements ParseResult {}

        record Unusable(String why) implements ParseResult {}
    }

    static ParseResult sent(String text) {
        try {
            if (ApiJson.MAPPER.readTree(text) instanceof ObjectNode object) {
                return new ParseResult.Parsed(object);
            }
        } catch (StreamConstraintsException beyond) {
            return new ParseResult.Unusable(
                    "the body is nested more than %d levels deep, or has a name of more than %d characters or a number of more than %d"
                            .formatted(
                                    ApiJson.MAX_DEPTH,
                                    StreamReadConstraints.DEFAULT_MAX_NAME_LEN,
                                    StreamReadConstraints.DEFAULT_MAX_NUM_LEN));
        } catch (JacksonException | IllegalArgumentException notJson) {
            // The error is reported below without the parser's message, which quotes the body.
        }
        return new ParseResult.Unusable("the body is not a JSON object");
    }

    public static ObjectNode empty() {
        return JSON.createObjectNode();
    }

    /// Returns null if the text is not a JSON object.
    public static @Nullable ObjectNode parse(String text) {
        try {
            return JSON.readTree(text) instanceof ObjectNode object ? object : null;
        } catch (JacksonException | IllegalArgumentException notJson) {
            return null;
        }
    }

    public static String write(JsonNode node) {
        try {
            return JSON.writeValueAsString(node);
        } catch (JacksonException impossible) {
            throw new IllegalStateException("cannot write a JSON tree as text", impossible);
        }
    }

    /// The field as text; null when it is absent, null, empty, or no scalar.
    static @Nullable String text(ObjectNode body, String field) {
        JsonNode node = body.get(field);
        if (node == null || node.isNull() || node.isContainer() || node.asString("").isEmpty()) {
            return null;
        }
        return node.asString("");
    }

    /// The first field that is a list or an object; null when there is none.
    static @Nullable String nestedField(ObjectNode body) {
        for (Map.Entry<String, JsonNode> field : body.properties()) {
            if (field.getValue().isContainer()) {
                return field.getKey();
            }
        }
        return null;
    }

    /// Whether the field is there and true; one that is neither true nor false is refused before.
    static boolean booleanValue(ObjectNode body, String field) {
        JsonNode node = body.get(field);
        return node != null && Boolean.TRUE.equals(booleanValue(node));
    }

    /// The truth value that Patroni reads in a scalar; null when it reads none.
    static @Nullable Boolean booleanValue(JsonNode node) {
        return BooleanSetting.of(node.asString(""));
    }

    /// Returns the error message for a field that must be true or false.
    static String notBoolean(String field, JsonNode found) {
        return "%s is %s, expected true or false".formatted(field, write(found));
    }
}
