package io.tamada.dcs.codec;

import io.tamada.platform.log.PasswordMask;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Takes out of a dynamic configuration what nobody should read in a history: values whose name
/// says so, and passwords inside commands, connection strings and URLs.
public final class Secrets {

    public static final String HIDDEN = PasswordMask.MASK;

    private static final Pattern NAME =
            Pattern.compile("(?i)passw|passphrase|secret|token|credential|api_?key");

    /// Named so, and none.
    private static final Set<String> NO_SECRETS =
            Set.of("password_encryption", "ssl_passphrase_command_supports_reload");

    private Secrets() {}

    /// The same document without them, its members in the order of their names.
    public static JsonNode hidden(JsonNode node) {
        return hidden(node, Secrets::isSecretName, PasswordMask::forExport);
    }

    /// @param isSecret selects by name the members whose whole value is hidden.
    /// @param redact is applied to every other string.
    static JsonNode hidden(
            JsonNode node, Predicate<String> isSecret, UnaryOperator<String> redact) {
        return switch (node) {
            case ObjectNode object -> {
                ObjectNode copy = DcsJson.object();
                for (Map.Entry<String, JsonNode> entry : sorted(object).entrySet()) {
                    if (isSecret.test(entry.getKey()) && !entry.getValue().isNull()) {
                        copy.put(entry.getKey(), HIDDEN);
                    } else {
                        copy.set(entry.getKey(), hidden(entry.getValue(), isSecret, redact));
                    }
                }
                yield copy;
            }
            case ArrayNode list -> {
                ArrayNode copy = DcsJson.array();
                list.forEach(item -> copy.add(hidden(item, isSecret, redact)));
                yield copy;
            }
            case JsonNode text when text.isString() ->
                    DcsJson.object().stringNode(redact.apply(text.stringValue(null)));
            default -> node;
        };
    }

    static boolean isSecretName(String name) {
        return NAME.matcher(name).find() && !NO_SECRETS.contains(name);
    }

    static Map<String, JsonNode> sorted(ObjectNode object) {
        Map<String, JsonNode> entries = new TreeMap<>();
        object.properties().forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
        return entries;
    }
}
