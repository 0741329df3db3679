package io.tamada.config;

import io.tamada.core.cluster.TruthValue;
import io.tamada.core.time.Durations;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One mapping of the settings, read key by key. A mistake becomes a problem and reading goes
/// on with the default, so that one run reports every mistake. Keys that nobody asked for are
/// unknown, see [#warnAboutTheRest()].
final class Section {

    private static final Pattern UNMEANT =
            Pattern.compile("^[\\s\\p{Z}\\p{Cf}\\p{Cc}“”„‘’]|[\\s\\p{Z}\\p{Cf}\\p{Cc}“”„‘’]$");

    private static final Pattern VARIABLE =
            Pattern.compile("^~/|^\\$[A-Z_]{3,}(/|$)|\\$\\{[A-Za-z_]\\w*\\}");

    private final Problems problems;
    private final String path;
    private final YamlValue.Mapping mapping;
    private final Set<String> known = new LinkedHashSet<>();

    Section(Problems problems, String path, YamlValue.Mapping mapping) {
        this.problems = problems;
        this.path = path;
        this.mapping = mapping;
    }

    Problems problems() {
        return problems;
    }

    String key(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    Origin origin() {
        return mapping.origin();
    }

    Set<String> names() {
        return mapping.entries().keySet();
    }

    /// The value under a key; null when it is absent or written without a value.
    @Nullable YamlValue value(String name) {
        known.add(name);
        YamlValue value = mapping.entries().get(name);
        return value instanceof YamlValue.Scalar(_, Object scalar, _) && scalar == null
                ? null
                : value;
    }

    boolean has(String name) {
        return value(name) != null;
    }

    /// The section under a key; an empty one when it is absent.
    Section section(String name) {
        YamlValue value = value(name);
        if (value instanceof YamlValue.Mapping inner) {
            return new Section(problems, key(name), inner);
        }
        if (value != null) {
            problems.error(value.origin(), key(name), value.kind(), "a mapping");
        }
        Origin here = value == null ? origin() : value.origin();
        return new Section(problems, key(name), new YamlValue.Mapping(here, Map.of()));
    }

    /// Returns the value of a setting of this section, or null if it is absent or invalid.
    @SuppressWarnings("unchecked") // Each case returns the Java type that its SettingType names.
    <T> @Nullable T find(SettingDefinition<T> setting) {
        String name = setting.name();
        if (setting.isSecret()) {
            return secret(name) instanceof Secret(String text) ? (T) text : null;
        }
        YamlValue value = value(name);
        return value == null ? null : (T) parse(name, setting.type(), value);
    }

    private @Nullable Object parse(String name, SettingType<?> type, YamlValue value) {
        String written = value instanceof YamlValue.Scalar scalar ? scalar.text() : "";
        return switch (type) {
            case SettingType.BooleanType() -> flag(name);
            case SettingType.TextType() -> text(name);
            case SettingType.NameType() -> word(name);
            case SettingType.TextListType() -> textsOrNull(name);
            case SettingType.IntegerType integer ->
                    checked(
                            name,
                            value,
                            integer.inRange(asNumber(value)),
                            range(integer.minimum(), integer.maximum()));
            case SettingType.DurationType duration ->
                    checked(
                            name,
                            value,
                            duration.parse(written),
                            duration.allowsZero()
                                    ? "a length of time such as 60 or 1min"
                                    : "a length of time above zero, such as 60 or 1min");
            case SettingType.SizeType size ->
                    checked(name, value, size.parse(written), "a number of bytes, such as 10GB");
            case SettingType.ChoiceType<?> choice ->
                    checked(
                            name,
                            value,
                            choice.parse(
                                    value instanceof YamlValue.Scalar(_, Boolean on, _)
                                            ? (on ? "on" : "off")
                                            : written),
                            "one of " + String.join(", ", choice.words().keySet()));
        };
    }

    private @Nullable Object checked(
            String name, YamlValue value, @Nullable Object parsed, String expected) {
        if (parsed == null) {
            wrong(name, value, expected);
        }
        return parsed;
    }

    /// Text. A number is taken as text where it reads the same; `yes` and `0600` do not.
    @Nullable String text(String name) {
        YamlValue value = value(name);
        return value == null ? null : asText(name, value, "text");
    }

    /// A name, a path, a user: text at whose ends nobody means a blank. It is refused and not cut
    /// off, because another name is another cluster, and another path other data.
    @Nullable String word(String name) {
        String text = text(name);
        YamlValue value = value(name);
        if (text == null || value == null) {
            return text;
        }
        warnAboutLeftovers(name, text);
        if (!UNMEANT.matcher(text).find()) {
            return text;
        }
        wrong(name, value, "no blank, line end or invisible character at its ends");
        return text.strip();
    }

    /// Patroni takes both as they are, too. A shell or a deployment tool was meant to replace the
    /// variable, and `docker run --env-file` keeps quotation marks.
    private void warnAboutLeftovers(String name, String text) {
        if (VARIABLE.matcher(text).find()) {
            warn(
                    name,
                    "is taken as it is written: nobody puts a value in the place of ~ or ${...}");
        }
        if (text.matches("\"[^\"]+\"|'[^']+'")) {
            warn(name, "has quotation marks around it, which count as a part of it");
        }
    }

    String word(String name, String absent) {
        String text = word(name);
        return text == null ? absent : text;
    }

    String text(String name, String absent) {
        String text = text(name);
        return text == null ? absent : text;
    }

    /// Text that must be there and not be empty.
    String requiredText(String name, String expected) {
        YamlValue value = value(name);
        String text = value == null ? null : asText(name, value, expected);
        if (value == null || (text != null && text.isBlank())) {
            missing(name, expected);
            return "";
        }
        return text == null ? "" : word(name, "");
    }

    /// A secret is one line: a line end behind it comes from a block or a file, not from a
    /// password.
    @Nullable Secret secret(String name) {
        YamlValue value = value(name);
        if (value == null) {
            warnAboutNoSecret(name);
            return null;
        }
        String text = value instanceof YamlValue.Scalar scalar ? textOf(scalar) : null;
        if (text == null) {
            problems.error(value.origin(), key(name), value.kind(), "text (put it in quotes)");
            return null;
        }
        String line = line(text);
        warnAboutLeftovers(name, line);
        if (line.chars().anyMatch(Character::isISOControl)) {
            problems.error(
                    value.origin(),
                    key(name),
                    "a line break or another control character in it",
                    "one line");
        } else if (UNMEANT.matcher(line).find()) {
            warn(
                    name,
                    "begins or ends with a blank, a typographic quotation mark or an invisible"
                            + " character, which counts as a part of it");
        }
        return new Secret(line);
    }

    /// Without what an editor or a block has put around it.
    static String line(String secret) {
        return TextFile.unmarked(secret).replaceFirst("[\\r\\n]+$", "");
    }

    /// To YAML it is a comment or an anchor what begins with # or &.
    private void warnAboutNoSecret(String name) {
        if (mapping.entries().get(name) instanceof YamlValue.Scalar(var origin, _, String text)
                && text.isEmpty()) {
            problems.warning(
                    origin, key(name), "has no value; one that begins with # or & needs quotes");
        }
    }

    private @Nullable String asText(String name, YamlValue value, String expected) {
        if (value instanceof YamlValue.Scalar scalar) {
            String text = textOf(scalar);
            if (text == null) {
                wrong(name, value, expected + " (put it in quotes)");
            }
            return text;
        }
        wrong(name, value, expected);
        return null;
    }

    /// A number such as 0600 is not what it looks like to Patroni (octal), so it is refused.
    private static @Nullable String textOf(YamlValue.Scalar scalar) {
        return switch (scalar.value()) {
            case String text -> text;
            case Double _ -> scalar.text();
            case Long number when number.toString().equals(scalar.text()) -> scalar.text();
            case BigInteger number when number.toString().equals(scalar.text()) -> scalar.text();
            case null, default -> null;
        };
    }

    int integer(String name, int absent, int minimum, int maximum) {
        return (int) number(name, absent, minimum, maximum);
    }

    long number(String name, long absent, long minimum, long maximum) {
        YamlValue value = value(name);
        if (value == null) {
            return absent;
        }
        Long number = asNumber(value);
        if (number == null || number < minimum || number > maximum) {
            wrong(name, value, range(minimum, maximum));
            return absent;
        }
        return number;
    }

    /// A length of time, in whole seconds.
    int seconds(String name, int absent) {
        YamlValue value = value(name);
        Duration time =
                value instanceof YamlValue.Scalar scalar ? Durations.parse(scalar.text()) : null;
        if (value != null && time == null) {
            wrong(name, value, "a length of time such as 60 or 1min");
        }
        return time == null ? absent : (int) time.toSeconds();
    }

    private static String range(long minimum, long maximum) {
        return maximum == Integer.MAX_VALUE || maximum == Long.MAX_VALUE
                ? "an integer of at least " + minimum
                : "an integer from " + minimum + " to " + maximum;
    }

    /// An integer, also one in quotes, which Patroni accepts as well.
    static @Nullable Long asNumber(YamlValue value) {
        if (!(value instanceof YamlValue.Scalar scalar)) {
            return null;
        }
        return switch (scalar.value()) {
            case Long number -> number;
            // 30.0 and 1.048576e+06 are what programs write that know only one kind of number.
            case Double number -> whole(number.toString());
            case String text -> whole(text.strip());
            case null, default -> null;
        };
    }

    private static @Nullable Long whole(String text) {
        if (!text.matches("[-+]?\\d{1,18}(\\.\\d{1,18})?([eE][-+]?\\d{1,2})?")) {
            return null;
        }
        try {
            return new BigDecimal(text).longValueExact();
        } catch (ArithmeticException _) {
            return null;
        }
    }

    boolean flag(String name, boolean absent) {
        Boolean flag = flag(name);
        return flag == null ? absent : flag;
    }

    /// A boolean, also in the spellings that Patroni reads from text (`"true"`, `"on"`, `"0"`).
    @Nullable Boolean flag(String name) {
        YamlValue value = value(name);
        if (value == null) {
            return null;
        }
        Boolean flag = asFlag(value);
        if (flag == null) {
            wrong(name, value, "true or false");
        }
        return flag;
    }

    static @Nullable Boolean asFlag(YamlValue value) {
        return value instanceof YamlValue.Scalar scalar
                ? scalar.value() instanceof Boolean truth ? truth : TruthValue.of(scalar.text())
                : null;
    }

    /// One of a few words; `on` and `off` are found whether or not they are quoted.
    String choice(String name, String absent, String... choices) {
        YamlValue value = value(name);
        if (value == null) {
            return absent;
        }
        String written =
                value instanceof YamlValue.Scalar scalar
                        ? scalar.value() instanceof Boolean truth
                                ? (truth ? "on" : "off")
                                : scalar.text().strip()
                        : "";
        for (String choice : choices) {
            if (choice.equalsIgnoreCase(written)) {
                return choice;
            }
        }
        wrong(name, value, "one of " + String.join(", ", choices));
        return absent;
    }

    /// A list of texts; a single text counts as a list of one.
    @Nullable List<String> textsOrNull(String name) {
        YamlValue value = value(name);
        if (value == null) {
            return null;
        }
        List<String> texts = new ArrayList<>();
        if (value instanceof YamlValue.Listing list) {
            for (YamlValue item : list.items()) {
                String text = item instanceof YamlValue.Scalar scalar ? textOf(scalar) : null;
                if (text == null) {
                    problems.error(item.origin(), key(name), item, "a list of texts");
                } else {
                    texts.add(text);
                }
            }
        } else {
            wrong(name, value, "a list of texts");
        }
        return Collections.unmodifiableList(texts);
    }

    List<String> texts(String name) {
        List<String> texts = textsOrNull(name);
        return texts == null ? List.of() : texts;
    }

    /// A mapping of free keys to scalars.
    Map<String, YamlValue.Scalar> scalars(String name) {
        Map<String, YamlValue.Scalar> scalars = new LinkedHashMap<>();
        for (Map.Entry<String, YamlValue> entry : section(name).mapping.entries().entrySet()) {
            if (entry.getValue() instanceof YamlValue.Scalar scalar) {
                scalars.put(entry.getKey(), scalar);
            } else {
                problems.error(
                        entry.getValue().origin(),
                        key(name) + "." + entry.getKey(),
                        entry.getValue(),
                        "a single value");
            }
        }
        return scalars;
    }

    YamlValue.Mapping tree() {
        return mapping;
    }

    void missing(String name, String expected) {
        if (problems.isWrong(path)) {
            // It is no section at all.
            return;
        }
        YamlValue value = mapping.entries().get(name);
        Origin here = value == null ? origin() : value.origin();
        problems.error(here, key(name), "nothing", expected);
    }

    void wrong(String name, YamlValue value, String expected) {
        problems.error(value.origin(), key(name), value, expected);
    }

    /// Reports a value further down, unless that was done already.
    ///
    /// @param path from here, with dots; names of parameters may have dots of their own.
    void wrongBelow(String path, String expected) {
        YamlValue value = mapping;
        String rest = path;
        while (!rest.isEmpty() && value instanceof YamlValue.Mapping(_, var entries)) {
            String next = rest;
            while (!entries.containsKey(next) && next.indexOf('.') > 0) {
                next = next.substring(0, next.lastIndexOf('.'));
            }
            if (!entries.containsKey(next)) {
                break;
            }
            value = entries.get(next);
            rest = next.length() == rest.length() ? "" : rest.substring(next.length() + 1);
        }
        if (!problems.hasError(key(path))) {
            problems.error(value.origin(), key(path), value, expected);
        }
    }

    /// Refuses a setting that Tamada does not have yet, where it is given.
    void refuse(String name, String why) {
        YamlValue value = value(name);
        if (value != null) {
            problems.notBuilt(value.origin(), key(name), "this setting", why);
        }
    }

    /// Says something of a setting, where it is given.
    void warn(String name, String why) {
        YamlValue value = value(name);
        if (value != null) {
            problems.warning(value.origin(), key(name), why);
        }
    }

    /// Accepts keys that mean nothing to the agent.
    void ignore(String... names) {
        known.addAll(List.of(names));
    }

    /// To be called when all keys have been asked for.
    void warnAboutTheRest() {
        problems.knows(path, known);
        for (Map.Entry<String, YamlValue> entry : mapping.entries().entrySet()) {
            if (!known.contains(entry.getKey())) {
                problems.unknown(path, entry.getKey(), entry.getValue());
            }
        }
    }
}
