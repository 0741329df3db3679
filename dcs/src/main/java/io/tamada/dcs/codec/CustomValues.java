package io.tamada.dcs.codec;

import io.tamada.platform.settings.SettingDefinition;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/// Reads the settings of the dynamic configuration that have rules beyond those of their type. In a
/// list or a mapping, an invalid item is reported and skipped, and the other items are used.
final class CustomValues {

    /// The length at which a text is truncated, so that it fits into a table.
    private static final int MAX_TEXT_LENGTH = 200;

    /// The quantifiers are possessive, so that a name of any length is matched without recursion.
    private static final Pattern PARAMETER =
            Pattern.compile("[a-z_][a-z0-9_$]*+(?:\\.[a-z_][a-z0-9_$]*+)*+");

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final DynamicValues values;
    private final Warnings warnings;

    CustomValues(DynamicValues values, Warnings warnings) {
        this.values = values;
        this.warnings = warnings;
    }

    /// Returns a scalar as text, or null if the value is absent, empty or not a scalar.
    @Nullable String nonEmptyText(SettingDefinition<?> setting) {
        String value = DcsJson.scalar(values.section(setting.section()), setting.name());
        return value == null || value.isEmpty() ? null : value;
    }

    /// Returns a text as one line of limited length, or null if the text is absent or blank.
    @Nullable String oneLine(SettingDefinition<String> setting) {
        String written = values.find(setting);
        String text = written == null ? "" : written.replaceAll("[\\p{Cntrl}\\s]+", " ").strip();
        if (text.length() > MAX_TEXT_LENGTH) {
            text = text.substring(0, MAX_TEXT_LENGTH) + "...";
        }
        return text.isEmpty() ? null : text;
    }

    /// Returns a time with a zone as it is written, or null if it is absent or invalid.
    @Nullable String timestamp(SettingDefinition<?> setting) {
        JsonNode node = values.node(setting);
        if (node == null) {
            return null;
        }
        try {
            OffsetDateTime.parse(node.asString(""));
            return node.asString("");
        } catch (DateTimeParseException _) {
            values.report(
                    setting.key(), node, "a time in ISO 8601 format with a time zone", "none");
            return null;
        }
    }

    @SuppressWarnings("MixedMutabilityReturnType")
    List<String> lines(SettingDefinition<List<String>> setting) {
        JsonNode node = values.node(setting);
        if (node == null) {
            return List.of();
        }
        if (!node.isArray()) {
            values.report(setting.key(), node, "a list of lines", "[]");
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        for (JsonNode line : node) {
            if (line.isString()) {
                lines.add(line.stringValue(null));
            } else {
                values.report(setting.key(), line, "a line", "nothing");
            }
        }
        return lines;
    }

    /// Reads names for certificates from a list, or from one text with commas.
    List<String> tlsNames(SettingDefinition<?> setting) {
        JsonNode node = values.node(setting);
        if (node == null) {
            return List.of();
        }
        String key = setting.key();
        List<String> written = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            if (item.isString()) {
                written.addAll(TlsNames.split(item.stringValue(null)));
            } else {
                values.report(key, item, TlsNames.EXPECTED, "the other names");
            }
        }
        if (written.size() > TlsNames.MAXIMUM_COUNT) {
            values.report(
                    key,
                    node,
                    "at most " + TlsNames.MAXIMUM_COUNT + " names",
                    "the first " + TlsNames.MAXIMUM_COUNT);
            written.subList(TlsNames.MAXIMUM_COUNT, written.size()).clear();
        }
        List<String> names = new ArrayList<>();
        for (String text : written) {
            String name = TlsNames.normalized(text);
            if (name == null) {
                values.report(key, new StringNode(text), TlsNames.EXPECTED, "the other names");
            } else {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    /// Reads parameters in the form that PostgreSQL expects: Boolean values become `on` and `off`,
    /// and numbers keep their digits. Names become lowercase, because PostgreSQL ignores case.
    SortedMap<String, String> parameters(SettingDefinition<?> setting) {
        SortedMap<String, String> parameters = new TreeMap<>();
        for (Map.Entry<String, JsonNode> parameter : values.section(setting.key()).properties()) {
            JsonNode value = parameter.getValue();
            String name = parameter.getKey().toLowerCase(Locale.ROOT);
            if (value.isNull()) {
                continue;
            }
            if (!PARAMETER.matcher(name).matches()) {
                // Such a name could add lines to postgresql.conf.
                warnings.warn(
                        "config: %s: found '%s', expected names of PostgreSQL parameters"
                                .formatted(setting.key(), CONTROL.matcher(name).replaceAll("?")));
            } else if (value.isContainer()) {
                values.report(
                        setting.key() + "." + name,
                        value,
                        "a string, a number or a Boolean value",
                        "nothing");
            } else {
                parameters.put(
                        name,
                        value.isBoolean()
                                ? (value.booleanValue(false) ? "on" : "off")
                                : value.asString(""));
            }
        }
        return parameters;
    }
}
