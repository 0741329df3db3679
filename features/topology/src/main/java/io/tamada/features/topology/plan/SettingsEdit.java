package io.tamada.features.topology.plan;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.dcs.codec.ClusterConfigCodec;
import io.tamada.dcs.kv.Bytes;
import io.tamada.rest.api.ApiJson;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;

/// New values for settings of the dynamic configuration.
///
/// @param values by the dotted path of the setting. A JSON null removes the setting.
public record SettingsEdit(Map<String, JsonNode> values) {

    public static final SettingsEdit NONE = new SettingsEdit(Map.of());

    public SettingsEdit {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    public static SettingsEdit parse(String text) {
        Map<String, JsonNode> values = new TreeMap<>();
        ApiJson.parse(text).forEachEntry(values::put);
        return new SettingsEdit(values);
    }

    /// Returns the text that [#parse] reads.
    public String text() {
        return ApiJson.MAPPER.createObjectNode().setAll(values).toString();
    }

    /// Returns this edit unchanged if the value is null.
    public SettingsEdit set(String key, @Nullable Object value) {
        // Parsing gives a number the same node type as in a stored configuration.
        return value == null ? this : with(key, ApiJson.parse(ApiJson.text(value)));
    }

    public SettingsEdit remove(String key) {
        return with(key, NullNode.getInstance());
    }

    public SettingsEdit and(SettingsEdit later) {
        Map<String, JsonNode> all = new TreeMap<>(values);
        all.putAll(later.values);
        return new SettingsEdit(all);
    }

    private SettingsEdit with(String key, JsonNode value) {
        return and(new SettingsEdit(Map.of(key, value)));
    }

    /// Returns the part of this edit that would change the configuration.
    public SettingsEdit pendingIn(JsonNode config) {
        Map<String, JsonNode> pending = new TreeMap<>(values);
        pending.entrySet().removeIf(it -> it.getValue().equals(valueOf(it.getKey(), config)));
        return new SettingsEdit(pending);
    }

    /// Returns the edit that restores these settings to their values in the configuration.
    public SettingsEdit inverseIn(JsonNode config) {
        Map<String, JsonNode> previous = new TreeMap<>();
        values.keySet().forEach(key -> previous.put(key, valueOf(key, config)));
        return new SettingsEdit(previous);
    }

    /// Returns the body for `PATCH /config`.
    public ObjectNode mergePatch() {
        ObjectNode patch = ApiJson.MAPPER.createObjectNode();
        writeTo(patch);
        return patch;
    }

    /// Returns the configuration as it would be after this edit.
    ClusterConfig appliedTo(ClusterConfig config) {
        ObjectNode json = (ObjectNode) ApiJson.parse(config.json());
        writeTo(json);
        return Objects.requireNonNull(
                ClusterConfigCodec.decode(Bytes.utf8(json.toString()), _ -> {}));
    }

    private void writeTo(ObjectNode document) {
        values.forEach((key, value) -> {
            List<String> path = List.of(key.split("\\.", -1));
            ObjectNode section = document;
            for (String name : path.subList(0, path.size() - 1)) {
                section =
                        section.get(name) instanceof ObjectNode inner
                                ? inner
                                : section.putObject(name);
            }
            section.set(path.getLast(), value);
        });
    }

    /// Returns one line for each setting.
    public List<String> lines() {
        return values.entrySet().stream()
                .map(it -> it.getKey() + ": " + describe(it.getValue()))
                .toList();
    }

    private static String describe(JsonNode value) {
        if (value.isNull()) {
            return "(default)";
        }
        return value.isValueNode() ? value.asString("") : value.toString();
    }

    private static JsonNode valueOf(String key, JsonNode config) {
        JsonNode value = config.at("/" + key.replace('.', '/'));
        return value.isMissingNode() ? NullNode.getInstance() : value;
    }
}
