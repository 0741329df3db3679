package io.tamada.config;

import io.tamada.platform.json.BoundedJson;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;

/// Reads the dynamic configuration into the values of a YAML document. [YamlReader] accepts JSON
/// too, but needs several times as much memory for it.
final class JsonValueReader {

    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    private JsonValueReader() {}

    /// Returns null if the text is not a JSON object, or has too many tokens.
    static YamlValue.@Nullable Mapping read(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            return parser.nextToken() == JsonToken.START_OBJECT
                    ? mapping(parser, origin(parser))
                    : null;
        } catch (JacksonException _) {
            return null;
        }
    }

    private static YamlValue value(JsonParser parser, Origin origin) {
        if (parser.streamReadContext().getNestingDepth() > YamlReader.MAXIMUM_DEPTH) {
            parser.skipChildren();
            return new YamlValue.Scalar(origin, null, "");
        } else if (parser.hasToken(JsonToken.START_OBJECT)) {
            return mapping(parser, origin);
        } else if (parser.hasToken(JsonToken.START_ARRAY)) {
            List<YamlValue> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser, origin));
            }
            return new YamlValue.Listing(origin, items);
        }
        String text = parser.getString();
        return new YamlValue.Scalar(
                origin,
                parser.hasToken(JsonToken.VALUE_STRING) ? text : Yaml11.resolve(text),
                text);
    }

    private static YamlValue.Mapping mapping(JsonParser parser, Origin origin) {
        Map<String, YamlValue> entries = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            Origin here = origin(parser);
            var _ = parser.nextToken();
            entries.put(name, value(parser, here));
        }
        return new YamlValue.Mapping(origin, entries);
    }

    private static Origin origin(JsonParser parser) {
        return new Origin("config", parser.currentTokenLocation().getLineNr());
    }
}
