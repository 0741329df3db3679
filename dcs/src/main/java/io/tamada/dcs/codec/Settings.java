package io.tamada.dcs.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.time.Durations;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads single settings out of one JSON object, with their defaults. Like PostgreSQL and
/// Patroni, it takes numbers written as text, with a unit or without.
final class Settings {

    private static final Pattern NUMBER =
            Pattern.compile("\\s*(-?[0-9]+(?:\\.[0-9]+)?(?:[eE][-+]?[0-9]{1,2})?)\\s*(\\S*)\\s*");

    /// Enough for a sentence in a table.
    private static final int LONGEST_TEXT = 200;

    private final ObjectNode json;
    private final String document;
    private final String path;
    private final Warnings warnings;

    Settings(ObjectNode json, String document, Warnings warnings) {
        this(json, document, "", warnings);
    }

    Settings(ObjectNode json, String document, String path, Warnings warnings) {
        this.json = json;
        this.document = document;
        this.path = path;
        this.warnings = warnings;
    }

    /// The name under which the setting is there: the old one only where the new one is not.
    String present(String key, String oldKey) {
        return !json.has(key) && json.has(oldKey) ? oldKey : key;
    }

    boolean truth(String key, boolean absent) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return absent;
        }
        Boolean value = Json.truth(node);
        if (value == null) {
            say(key, node, "true or false", String.valueOf(absent));
            return absent;
        }
        return value;
    }

    Duration positiveSeconds(String key, Duration absent) {
        return time(key, absent, 1, "a number of seconds above zero");
    }

    Duration seconds(String key, Duration absent) {
        return time(key, absent, 0, "a number of seconds");
    }

    private Duration time(String key, Duration absent, long leastMillis, String expected) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return absent;
        }
        Duration time = node.isNumber() || node.isTextual() ? Durations.parse(node.asText()) : null;
        if (time == null || time.toMillis() < leastMillis) {
            say(key, node, expected, absent.toSeconds() + " s");
            return absent;
        }
        return time;
    }

    long bytes(String key, long absent) {
        return bytes(key, absent, "a number of bytes", String.valueOf(absent));
    }

    long bytes(String key, long absent, String expected, String instead) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return absent;
        }
        Long bytes = bytes(node);
        if (bytes == null || bytes < 0) {
            say(key, node, expected, instead);
            return absent;
        }
        return bytes;
    }

    /// As {@link #bytes}; a value below zero is one that asks for no bound.
    long bytesOrNone(String key, long absent) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return absent;
        }
        Long bytes = bytes(node);
        if (bytes == null) {
            say(key, node, "a number of bytes", String.valueOf(absent));
            return absent;
        }
        return Math.max(-1, bytes);
    }

    /// The object under this key; an empty one where there is none.
    Settings section(String key) {
        JsonNode node = json.path(key);
        if (json.hasNonNull(key) && !node.isObject()) {
            say(key, node, "an object", "{}");
        }
        return new Settings(
                node instanceof ObjectNode object ? object : Json.object(),
                document,
                path + key + ".",
                warnings);
    }

    /// One of the constants, in capitals or not.
    <E extends Enum<E>> E choice(String key, E absent) {
        List<E> all = List.of(absent.getDeclaringClass().getEnumConstants());
        for (E one : all) {
            if (one.name().equalsIgnoreCase(json.path(key).asText().strip())) {
                return one;
            }
        }
        if (json.hasNonNull(key)) {
            say(
                    key,
                    json.path(key),
                    ("one of " + all).toLowerCase(Locale.ROOT),
                    absent.name().toLowerCase(Locale.ROOT));
        }
        return absent;
    }

    int count(String key, int absent) {
        return count(key, absent, 0, "a whole number");
    }

    int positiveCount(String key, int absent) {
        return count(key, absent, 1, "a whole number above zero");
    }

    private int count(String key, int absent, int least, String expected) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return absent;
        }
        Long count = Json.whole(node);
        if (count == null || count < least || count > Integer.MAX_VALUE) {
            say(key, node, expected, String.valueOf(absent));
            return absent;
        }
        return count.intValue();
    }

    /// One line of text; null when there is none.
    @Nullable String text(String key) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return null;
        }
        if (node.isContainerNode()) {
            say(key, node, "a text", "none");
            return null;
        }
        String text = node.asText().replaceAll("[\\p{Cntrl}\\s]+", " ").strip();
        if (text.length() > LONGEST_TEXT) {
            text = text.substring(0, LONGEST_TEXT) + "...";
        }
        return text.isEmpty() ? null : text;
    }

    /// A list of names, or one text with commas. An invalid name does not affect the others.
    List<String> tlsNames(String key) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return List.of();
        }
        List<String> written = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            if (item.isTextual()) {
                written.addAll(TlsNames.split(item.textValue()));
            } else {
                say(key, item, TlsNames.EXPECTED, "the other names");
            }
        }
        if (written.size() > TlsNames.MAXIMUM_COUNT) {
            say(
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
                say(key, json.textNode(text), TlsNames.EXPECTED, "the other names");
            } else {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    /// Names of PostgreSQL parameters, as a list or as one text with commas.
    List<String> parameterNames(String key) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return List.of();
        }
        List<String> names = new ArrayList<>();
        for (JsonNode item : node.isArray() ? node : List.of(node)) {
            for (String text : item.asText().split(",", -1)) {
                String name = text.strip();
                if (item.isTextual() && name.matches("[A-Za-z_][A-Za-z0-9_.]{0,62}")) {
                    names.add(name);
                } else if (!item.isTextual() || !name.isEmpty()) {
                    say(key, item, "names of parameters, such as search_path", "the other names");
                }
            }
        }
        return List.copyOf(names);
    }

    /// As it is written; null when there is none.
    @Nullable String moment(String key) {
        JsonNode node = json.get(key);
        if (node == null || node.isNull()) {
            return null;
        }
        try {
            OffsetDateTime.parse(node.asText());
            return node.asText();
        } catch (DateTimeParseException _) {
            say(key, node, "a time in ISO 8601 with a zone", "none");
            return null;
        }
    }

    /// Null when the value is neither a number nor a number with a unit.
    private static @Nullable Long bytes(JsonNode node) {
        if (!node.isNumber() && !node.isTextual()) {
            return null;
        }
        Matcher matcher = NUMBER.matcher(node.asText());
        if (!matcher.matches() || matcher.group(1).length() > 18) {
            return null;
        }
        Long factor = memoryFactor(matcher.group(2).isEmpty() ? "B" : matcher.group(2));
        if (factor == null) {
            return null;
        }
        try {
            return new BigDecimal(matcher.group(1))
                    .multiply(BigDecimal.valueOf(factor))
                    .toBigInteger()
                    .longValueExact();
        } catch (ArithmeticException _) {
            return null;
        }
    }

    private static @Nullable Long memoryFactor(String unit) {
        return switch (unit) {
            case "B" -> 1L;
            case "kB" -> 1L << 10;
            case "MB" -> 1L << 20;
            case "GB" -> 1L << 30;
            case "TB" -> 1L << 40;
            default -> null;
        };
    }

    private void say(String key, JsonNode found, String expected, String instead) {
        say(warnings, document, path + key, found, expected, instead);
    }

    static void say(
            Warnings warnings,
            String document,
            String key,
            JsonNode found,
            String expected,
            String instead) {
        warnings.wrong(document, key, Json.text(Secrets.hidden(found)), expected, instead);
    }
}
