package io.tamada.cli.change;

import io.tamada.command.DcsOptions;
import io.tamada.config.YamlDocument;
import io.tamada.config.YamlText;
import io.tamada.platform.json.Json;
import io.tamada.rest.control.ConfigPatch;
import io.tamada.rest.control.JsonBody;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Applies the changes that options or a file describe to a dynamic configuration.
final class ConfigEdit {

    /// The sections whose keys may contain dots.
    private static final Pattern PARAMETERS =
            Pattern.compile("postgresql\\.parameters(_primary|_replica|_standby_leader)?");

    private ConfigEdit() {}

    /// Parses a YAML text into a JSON object.
    ///
    /// @param source the name of the text in error messages.
    static ObjectNode read(String yaml, String source) throws DcsOptions.CommandException {
        JsonNode node = node(yaml, source);
        if (node instanceof ObjectNode object) {
            return object;
        }
        throw DcsOptions.CommandException.usage(
                source + ": found no settings, expected a mapping (key: value)");
    }

    private static JsonNode node(String yaml, String source) throws DcsOptions.CommandException {
        return switch (YamlDocument.parse(yaml, source)) {
            case YamlDocument.YamlResult.Read(var value) -> asStored(value);
            case YamlDocument.YamlResult.Refused(var errors) ->
                    throw DcsOptions.CommandException.usage(String.join("\n", errors));
        };
    }

    /// Converts through JSON text, so that equal numbers become equal nodes whatever their source.
    private static JsonNode asStored(@Nullable Object value) {
        try {
            ObjectNode wrapped =
                    JsonBody.parse("{\"v\":" + Json.MAPPER.writeValueAsString(value) + "}");
            if (wrapped != null) {
                return wrapped.get("v");
            }
        } catch (JacksonException impossible) {
            throw new IllegalStateException(impossible);
        }
        throw new IllegalStateException("serialized JSON could not be parsed again");
    }

    /// Returns the document with the patch merged into it. A null value removes a setting.
    static ObjectNode merged(ObjectNode document, ObjectNode patch) {
        ObjectNode merged = document.deepCopy();
        ConfigPatch.apply(merged, patch);
        return merged;
    }

    /// Returns the document with each `path=value` applied. Dots separate the parts of a path,
    /// except after `postgresql.parameters`, because parameter names can contain dots.
    static ObjectNode set(ObjectNode document, List<String> pairs)
            throws DcsOptions.CommandException {
        ObjectNode changed = document.deepCopy();
        for (String pair : pairs) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw new DcsOptions.CommandException(1, "Invalid parameter setting " + pair);
            }
            List<String> path =
                    new ArrayList<>(List.of(pair.substring(0, equals).strip().split("\\.", -1)));
            int deep = 2;
            if (path.size() > deep
                    && PARAMETERS.matcher(String.join(".", path.subList(0, deep))).matches()) {
                String name = String.join(".", path.subList(deep, path.size()));
                path.subList(deep, path.size()).clear();
                path.add(name);
            }
            String value = pair.substring(equals + 1);
            // YAML 1.1 would read a time of day such as 22:30 as a number in base 60.
            boolean isTime = path.getLast().equals("time") && value.strip().matches("\\d+(:\\d+)+");
            set(changed, path, isTime ? StringNode.valueOf(value.strip()) : node(value, pair));
        }
        return changed;
    }

    /// A mapping that becomes empty is removed too.
    private static void set(ObjectNode at, List<String> path, JsonNode value) {
        String key = path.getFirst();
        if (path.size() == 1) {
            if (value.isNull()) {
                at.remove(key);
            } else {
                at.set(key, value);
            }
            return;
        }
        ObjectNode inner = at.get(key) instanceof ObjectNode there ? there : at.putObject(key);
        set(inner, path.subList(1, path.size()), value);
        if (inner.isEmpty()) {
            at.remove(key);
        }
    }

    /// Formats the document as `show-config` does.
    static String text(ObjectNode document) {
        return YamlText.block(Json.MAPPER.convertValue(document, Object.class));
    }
}
