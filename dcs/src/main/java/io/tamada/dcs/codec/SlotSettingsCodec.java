package io.tamada.dcs.codec;

import io.tamada.core.cluster.SlotSettings;
import io.tamada.core.cluster.SlotSettings.ClusterKind;
import io.tamada.core.cluster.SlotSettings.Logical;
import io.tamada.core.cluster.SlotSettings.Matcher;
import io.tamada.core.cluster.SlotSettings.Permanent;
import io.tamada.core.cluster.SlotSettings.WalBudget;
import io.tamada.platform.settings.ClusterSettings;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Decodes `slots`, `ignore_slots` and the limits on the WAL that idle slots retain. An invalid
/// slot is reported and skipped.
final class SlotSettingsCodec {

    private static final String NAME = "[a-z0-9_]{1,63}";

    private static final String EXPECTED_BUDGET =
            "a number of bytes, such as 10GB, or a percentage of the free disk space, such as 50%";

    private final DynamicValues values;

    private SlotSettingsCodec(DynamicValues values) {
        this.values = values;
    }

    static SlotSettings decode(DynamicValues values) {
        SlotSettingsCodec codec = new SlotSettingsCodec(values);
        Duration time = values.get(ClusterSettings.SLOT_WAL_TIME);
        return new SlotSettings(
                values.get(ClusterSettings.MEMBER_SLOTS_TTL),
                codec.permanent(),
                codec.ignored(),
                codec.budget(time));
    }

    /// As in Patroni, the first key that is not empty is used.
    private SortedMap<String, Permanent> permanent() {
        for (SettingDefinition<?> key : ClusterSettings.SLOT_KEYS) {
            JsonNode node = values.node(key);
            if (node != null && !isFalse(node)) {
                return permanent(node);
            }
        }
        return permanent(values.node(ClusterSettings.SLOTS));
    }

    private SortedMap<String, Permanent> permanent(@Nullable JsonNode node) {
        SortedMap<String, Permanent> permanent = new TreeMap<>();
        if (node == null) {
            return permanent;
        }
        if (!(node instanceof ObjectNode slots)) {
            values.report(
                    ClusterSettings.SLOTS.key(), node, "an object whose keys are slot names", "{}");
            return permanent;
        }
        for (Map.Entry<String, JsonNode> slot : slots.properties()) {
            String key = ClusterSettings.SLOTS.key() + "." + slot.getKey();
            if (!slot.getKey().matches(NAME)) {
                values.report(
                        key,
                        slot.getValue(),
                        "a name of up to 63 lowercase letters, digits and underscores",
                        "no slot");
                continue;
            }
            Permanent wanted = permanent(key, slot.getValue());
            if (wanted != null) {
                permanent.put(slot.getKey(), wanted);
            }
        }
        return permanent;
    }

    private @Nullable Permanent permanent(String key, JsonNode node) {
        if (isFalse(node)) {
            return new Permanent(null, ClusterKind.ANY);
        }
        if (!(node instanceof ObjectNode slot)) {
            values.report(key, node, "an object with 'type'", "no slot");
            return null;
        }
        String database = DcsJson.scalar(slot, ClusterSettings.SLOT_DATABASE.name());
        String plugin = DcsJson.scalar(slot, ClusterSettings.SLOT_PLUGIN.name());
        boolean complete = database != null && plugin != null;
        String type = DcsJson.scalar(slot, ClusterSettings.SLOT_TYPE.name());
        ClusterKind kind = kind(key, slot);
        return switch (type == null ? (complete ? "logical" : "physical") : type) {
            case "physical" -> new Permanent(null, kind);
            case "logical" -> {
                if (database == null || plugin == null) {
                    values.report(
                            key, node, "'database' and 'plugin' for a logical slot", "no slot");
                    yield null;
                }
                yield new Permanent(new Logical(database, plugin), kind);
            }
            default -> {
                values.report(key + ".type", node, "physical or logical", "no slot");
                yield null;
            }
        };
    }

    /// Whether Patroni treats the value as empty. A slot with such a value is a physical slot.
    private static boolean isFalse(JsonNode node) {
        return switch (node.getNodeType()) {
            case NULL, MISSING -> true;
            case BOOLEAN -> !node.booleanValue(false);
            case NUMBER -> node.doubleValue(0) == 0;
            case STRING -> node.stringValue(null).isEmpty();
            case ARRAY, OBJECT -> node.isEmpty();
            case BINARY, POJO -> false;
        };
    }

    private ClusterKind kind(String key, ObjectNode slot) {
        JsonNode node = slot.get(ClusterSettings.SLOT_CLUSTER_TYPE.name());
        if (node == null || node.isNull()) {
            return ClusterKind.ANY;
        }
        return switch (node.asString("")) {
            case "primary" -> ClusterKind.PRIMARY;
            case "standby" -> ClusterKind.STANDBY;
            default -> {
                values.report(key + ".cluster_type", node, "primary or standby", "every cluster");
                yield ClusterKind.ANY;
            }
        };
    }

    private List<Matcher> ignored() {
        JsonNode node = values.node(ClusterSettings.IGNORE_SLOTS);
        List<Matcher> matchers = new ArrayList<>();
        if (node == null) {
            return matchers;
        }
        if (!(node instanceof ArrayNode all)) {
            values.report(ClusterSettings.IGNORE_SLOTS.key(), node, "a list of objects", "[]");
            return matchers;
        }
        for (JsonNode item : all) {
            String type =
                    item instanceof ObjectNode fields
                            ? DcsJson.scalar(fields, ClusterSettings.IGNORED_TYPE.name())
                            : null;
            boolean typeKnown = type == null || type.equals("physical") || type.equals("logical");
            if (item instanceof ObjectNode fields && typeKnown && !fields.isEmpty()) {
                matchers.add(
                        new Matcher(
                                DcsJson.scalar(fields, ClusterSettings.IGNORED_NAME.name()),
                                type == null ? null : type.equals("physical"),
                                DcsJson.scalar(fields, ClusterSettings.IGNORED_DATABASE.name()),
                                DcsJson.scalar(fields, ClusterSettings.IGNORED_PLUGIN.name())));
            } else {
                values.report(
                        ClusterSettings.IGNORE_SLOTS.key(),
                        item,
                        "an object with name, type (physical or logical), database or plugin",
                        "nothing");
            }
        }
        return matchers;
    }

    private WalBudget budget(Duration time) {
        JsonNode node = values.node(ClusterSettings.SLOT_WAL_BUDGET);
        if (node == null) {
            return new WalBudget(null, null, time);
        }
        String text = node.asString("").strip();
        if (text.matches("[1-9][0-9]?%")) {
            return new WalBudget(null, Integer.valueOf(text.substring(0, text.length() - 1)), time);
        }
        Long bytes = SettingType.SIZE.parse(node.asString(""));
        if (bytes == null) {
            values.report(
                    ClusterSettings.SLOT_WAL_BUDGET.key(), node, EXPECTED_BUDGET, "no budget");
        }
        return new WalBudget(bytes == null || bytes == 0 ? null : bytes, null, time);
    }
}
