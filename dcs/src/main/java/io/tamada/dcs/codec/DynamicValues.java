package io.tamada.dcs.codec;

import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingScope;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingValues;
import io.tamada.platform.settings.SettingsSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/// Reads settings from the JSON document of the dynamic configuration, according to their types.
/// An invalid value is reported and then treated as absent. Like PostgreSQL and Patroni, this class
/// accepts numbers that are written as text.
final class DynamicValues implements SettingValues {

    private final ObjectNode document;
    private final Warnings warnings;

    /// A section that is not an object is reported once, not for each of its settings.
    private final Set<String> invalidSections = ConcurrentHashMap.newKeySet();

    DynamicValues(ObjectNode document, Warnings warnings) {
        this.document = document;
        this.warnings = warnings;
    }

    @Override
    @SuppressWarnings("unchecked") // Each case returns the Java type that its SettingType names.
    public <T> @Nullable T find(SettingDefinition<T> setting) {
        if (setting.scope() != SettingScope.CLUSTER) {
            throw new IllegalArgumentException(setting.key() + " is not a cluster setting");
        }
        JsonNode node = node(setting);
        if (node == null) {
            return null;
        }
        SettingType<?> type = setting.type();
        Object value = parse(setting, node);
        if (value == null) {
            report(setting.key(), node, expected(type), shownDefault(setting));
        }
        return (T) value;
    }

    /// Returns the value as it is written, or null if the setting is absent or null.
    @Nullable JsonNode node(SettingDefinition<?> setting) {
        JsonNode node = section(setting.section()).get(setting.name());
        return node == null || node.isNull() ? null : node;
    }

    /// Returns the object at a key, or a missing node if there is no object.
    JsonNode section(String key) {
        if (key.isEmpty()) {
            return document;
        }
        JsonNode node = document;
        String path = "";
        for (String name : key.split("\\.", -1)) {
            node = node.path(name);
            path = SettingsSchema.key(path, name);
            if (!node.isObject()) {
                if (!node.isMissingNode() && !node.isNull() && invalidSections.add(path)) {
                    report(path, node, "an object", "{}");
                }
                return MissingNode.getInstance();
            }
        }
        return node;
    }

    /// Reports a value that is not used as it is written.
    void report(String key, JsonNode found, String expected, String instead) {
        warnings.wrong("config", key, DcsJson.text(Secrets.hidden(found)), expected, instead);
    }

    private @Nullable Object parse(SettingDefinition<?> setting, JsonNode node) {
        return switch (setting.type()) {
            case SettingType.BooleanType() -> DcsJson.booleanValue(node);
            case SettingType.TextType(), SettingType.NameType() ->
                    node.isContainer() ? null : node.asString("");
            // YAML reads the word off as a Boolean.
            case SettingType.CheckedTextType text ->
                    text.parse(
                            node.isBoolean()
                                    ? (node.asBoolean(false) ? "on" : "off")
                                    : node.asString(""));
            case SettingType.TextListType list -> texts(list, node);
            case SettingType.JsonListType list -> validItems(setting.key(), list, node);
            case SettingType.CheckedNamesType names -> validNames(setting.key(), names, node);
            case SettingType.IntegerType integer -> integer.inRange(DcsJson.longValue(node));
            case SettingType.DurationType duration -> duration.parse(node.asString(""));
            case SettingType.SizeType size -> size.parse(node.asString(""));
            case SettingType.ChoiceType<?> choice -> choice.parse(node.asString(""));
            case SettingType.CustomType<?> custom ->
                    throw new IllegalArgumentException(custom + " has a parser of its own");
        };
    }

    private static @Nullable List<String> texts(SettingType.TextListType type, JsonNode node) {
        List<String> texts = new ArrayList<>();
        for (JsonNode item : node) {
            if (!item.isString() && !item.isNumber()) {
                return null;
            }
            texts.add(item.asString(""));
        }
        return node.isArray() && texts.stream().allMatch(type.isValid())
                ? List.copyOf(texts)
                : null;
    }

    private @Nullable List<String> validItems(
            String key, SettingType.JsonListType type, JsonNode node) {
        if (!node.isArray()) {
            return null;
        }
        List<String> items = new ArrayList<>();
        for (JsonNode item : node) {
            if (type.isValid().test(item.toString())) {
                items.add(item.toString());
            } else {
                report(key, item, type.expected(), "the other items");
            }
        }
        return List.copyOf(items);
    }

    private List<String> validNames(String key, SettingType.CheckedNamesType type, JsonNode node) {
        List<String> names = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            if (!item.isString()) {
                report(key, item, type.expected(), "the other names");
                continue;
            }
            for (String name : type.split(item.asString(""))) {
                if (type.isValid().test(name)) {
                    names.add(name);
                } else {
                    report(key, item, type.expected(), "the other names");
                }
            }
        }
        return List.copyOf(names);
    }

    private static String expected(SettingType<?> type) {
        return switch (type) {
            case SettingType.BooleanType() -> "true or false";
            case SettingType.TextType(), SettingType.NameType() -> "a string";
            case SettingType.CheckedTextType text -> text.expected();
            case SettingType.TextListType list -> list.expected();
            case SettingType.JsonListType list ->
                    "a list, in which each item is " + list.expected();
            case SettingType.CheckedNamesType names -> names.expected();
            case SettingType.IntegerType(int minimum, int maximum) -> range(minimum, maximum);
            case SettingType.DurationType(boolean allowsZero) ->
                    allowsZero ? "a number of seconds" : "a number of seconds above zero";
            case SettingType.SizeType _ -> "a number of bytes";
            case SettingType.ChoiceType<?> choice -> "one of " + choice.words().keySet();
            case SettingType.CustomType<?> custom -> custom.label();
        };
    }

    private static String range(int minimum, int maximum) {
        if (maximum < Integer.MAX_VALUE) {
            return "a whole number from " + minimum + " to " + maximum;
        }
        return switch (minimum) {
            case 0 -> "a whole number";
            case 1 -> "a whole number above zero";
            default -> "a whole number of at least " + minimum;
        };
    }

    private static String shownDefault(SettingDefinition<?> setting) {
        return switch (setting.defaultValue()) {
            case null -> "none";
            case Duration time -> time.toSeconds() + " s";
            case Object value ->
                    setting.type() instanceof SettingType.ChoiceType<?> choice
                            ? choice.label(value)
                            : value.toString();
        };
    }
}
