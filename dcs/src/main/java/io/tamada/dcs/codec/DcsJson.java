package io.tamada.dcs.codec;

import io.tamada.core.cluster.BooleanSetting;
import io.tamada.dcs.kv.Bytes;
import io.tamada.platform.json.BoundedJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// The one JSON mapper of this module, and readings that answer null instead of failing.
final class DcsJson {

    /// Decimals stay as they were written: 0.10 does not become 0.1.
    private static final JsonMapper MAPPER =
            BoundedJson.mapper()
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    private DcsJson() {}

    /// The document, or null when the text is not JSON or has too many tokens.
    static @Nullable JsonNode parse(Bytes text) {
        try {
            JsonNode node = MAPPER.readTree(text.toArray());
            return node == null || node.isMissingNode() ? null : node;
        } catch (JacksonException notJson) {
            return null;
        }
    }

    /// The object, or null when the text is no JSON object.
    static @Nullable ObjectNode parseObject(Bytes text) {
        return parse(text) instanceof ObjectNode object ? object : null;
    }

    /// Compact, as Patroni writes it.
    static Bytes write(JsonNode node) {
        return Bytes.utf8(text(node));
    }

    static String text(JsonNode node) {
        try {
            return MAPPER.writeValueAsString(node);
        } catch (JacksonException impossible) {
            throw new IllegalStateException("a JSON tree always has a text", impossible);
        }
    }

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static ArrayNode array() {
        return MAPPER.createArrayNode();
    }

    /// The field as text, or null when it is absent, null, or not a scalar.
    static @Nullable String scalar(JsonNode object, String field) {
        JsonNode node = object.get(field);
        return node == null || node.isNull() || node.isContainer() ? null : node.asString("");
    }

    /// The field as a whole number, written as number or as text; null when it is neither.
    static @Nullable Long longValue(JsonNode object, String field) {
        JsonNode node = object.get(field);
        return node == null ? null : longValue(node);
    }

    static @Nullable Long longValue(JsonNode node) {
        if (node.isNumber()) {
            try {
                // 30.0 is whole, too: programs write numbers so that know only one kind of them.
                return node.decimalValue().longValueExact();
            } catch (ArithmeticException _) {
                return null;
            }
        }
        if (node.isString()
                && node.stringValue(null).strip().matches("-?[0-9]{1,18}(\\.0{1,9})?")) {
            return Long.valueOf(node.stringValue(null).strip().replaceFirst("\\..*", ""));
        }
        return null;
    }

    /// Whether the field is true, in JSON or in one of the words that Patroni reads as true.
    static boolean isTrue(JsonNode object, String field) {
        JsonNode node = object.get(field);
        return node != null && Boolean.TRUE.equals(booleanValue(node));
    }

    /// The truth value that Patroni reads in this scalar, or null when it reads none.
    static @Nullable Boolean booleanValue(JsonNode node) {
        return BooleanSetting.of(node.asString(""));
    }
}
