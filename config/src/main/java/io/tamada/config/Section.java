package io.tamada.config;

import io.tamada.core.cluster.BooleanSetting;
import io.tamada.platform.settings.SettingDefinition;
import io.tamada.platform.settings.SettingType;
import io.tamada.platform.settings.SettingsSchema;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// One mapping of a YAML document, from which the readers take settings by their definitions. An
/// invalid value is recorded as a problem and the default is used, so that one run reports all
/// errors. [#warnAboutTheRest()] reports the keys that the schema does not have.
final class Section {

    private static final Pattern UNMEANT =
            Pattern.compile("^[\\s\\p{Z}\\p{Cf}\\p{Cc}“”„‘’]|[\\s\\p{Z}\\p{Cf}\\p{Cc}“”„‘’]$");

    private static final Pattern VARIABLE =
            Pattern.compile("^~/|^\\$[A-Z_]{3,}(/|$)|\\$\\{[A-Za-z_]\\w*\\}");

    private final Problems problems;
    private final String path;
    private final YamlValue.Mapping mapping;
    private final SettingsSchema schema;

    /// The key of this section in the schema. It differs from the path where the user has chosen a
    /// name, and below `bootstrap.dcs`.
    private final String schemaKey;

    /// The keys that were read. Some are not in the schema, because the user has chosen them.
    private final Set<String> known = new LinkedHashSet<>();

    /// A section may have both built-in settings and settings of a feature. Its two readers share
    /// one instance, so that each problem is reported once.
    private final Map<String, Section> subsections = new HashMap<>();

    private boolean unknownKeysAreReported;

    private Section(
            Problems problems,
            String path,
            YamlValue.Mapping mapping,
            SettingsSchema schema,
            String schemaKey) {
        this.problems = problems;
        this.path = path;
        this.mapping = mapping;
        this.schema = schema;
        this.schemaKey = schemaKey;
    }

    /// Returns the top level of a document.
    static Section root(Problems problems, YamlValue.Mapping document, SettingsSchema schema) {
        return new Section(problems, "", document, schema, "");
    }

    /// Returns this mapping as the given section of a schema.
    Section describedBy(SettingsSchema other, String key) {
        return new Section(problems, path, mapping, other, key);
    }

    Problems problems() {
        return problems;
    }

    String key(String name) {
        return SettingsSchema.key(path, name);
    }

    Origin origin() {
        return mapping.origin();
    }

    Set<String> names() {
        return mapping.entries().keySet();
    }

    /// Returns the value under a key, or null if the key is absent or has no value.
    @Nullable YamlValue value(String name) {
        known.add(name);
        YamlValue value = mapping.entries().get(name);
        return value instanceof YamlValue.Scalar(_, Object scalar, _) && scalar == null
                ? null
                : value;
    }

    @Nullable YamlValue value(SettingDefinition<?> setting) {
        return value(setting.name());
    }

    boolean has(String name) {
        return value(name) != null;
    }

    boolean has(SettingDefinition<?> setting) {
        return has(setting.name());
    }

    /// Returns the section under a key. It is empty if the key is absent.
    Section section(String name) {
        return subsections.computeIfAbsent(name, this::readSection);
    }

    private Section readSection(String name) {
        YamlValue value = value(name);
        if (value != null && !(value instanceof YamlValue.Mapping)) {
            problems.error(value.origin(), key(name), value.kind(), "a mapping");
        }
        YamlValue.Mapping inner =
                value instanceof YamlValue.Mapping given
                        ? given
                        : new YamlValue.Mapping(
                                value == null ? origin() : value.origin(), Map.of());
        String declared = schema.namesIn(schemaKey).contains(name) ? name : SettingsSchema.ANY_NAME;
        return new Section(
                problems, key(name), inner, schema, SettingsSchema.key(schemaKey, declared));
    }

    Section section(SettingDefinition<?> setting) {
        return section(setting.name());
    }

    /// Returns the section for one item of a setting that is a list of mappings.
    Section item(SettingDefinition<?> list, YamlValue.Mapping item) {
        return new Section(
                problems,
                key(list.name()),
                item,
                schema,
                SettingsSchema.key(list.key(), SettingsSchema.ANY_NAME));
    }

    /// Returns the value of a setting of this section, or its default.
    <T> T get(SettingDefinition<T> setting) {
        return setting.orDefault(find(setting));
    }

    /// Returns the value of a setting of this section, or null if it is absent or invalid.
    <T> @Nullable T find(SettingDefinition<T> setting) {
        return find(setting.name(), setting);
    }

    /// As [#find(SettingDefinition)], for a setting whose name the user has chosen.
    @SuppressWarnings("unchecked") // Each case returns the Java type that its SettingType names.
    <T> @Nullable T find(String name, SettingDefinition<T> setting) {
        if (setting.isSecret()) {
            return (T) checkedSecret(setting);
        }
        YamlValue value = value(name);
        return value == null ? null : (T) parse(name, setting.type(), value);
    }

    private @Nullable String checkedSecret(SettingDefinition<?> setting) {
        if (!(secret(setting) instanceof Secret(String text))) {
            return null;
        }
        if (setting.type() instanceof SettingType.CheckedTextType type
                && !type.isValid().test(text)) {
            Origin origin = Objects.requireNonNull(value(setting)).origin();
            problems.error(origin, key(setting.name()), "an invalid value", type.expected());
        }
        return text;
    }

    private @Nullable Object parse(String name, SettingType<?> type, YamlValue value) {
        String written = value instanceof YamlValue.Scalar scalar ? scalar.text() : "";
        return switch (type) {
            case SettingType.BooleanType() -> checked(name, value, asFlag(value), "true or false");
            case SettingType.TextType() -> asText(name, value, "text");
            case SettingType.NameType() -> label(name);
            case SettingType.CheckedTextType text ->
                    checked(name, value, text.parse(written), text.expected());
            case SettingType.TextListType list -> asList(name, list, value);
            case SettingType.JsonListType _ ->
                    throw new IllegalArgumentException(name + " must be a cluster setting");
            case SettingType.CheckedNamesType names -> asNames(name, names, value);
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
                                    ? "a duration such as 60 or 1min"
                                    : "a duration above zero, such as 60 or 1min");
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
            case SettingType.CustomType<?> _ ->
                    throw new IllegalArgumentException(key(name) + " has a parser of its own");
        };
    }

    private @Nullable Object checked(
            String name, YamlValue value, @Nullable Object parsed, String expected) {
        if (parsed == null) {
            wrong(name, value, expected);
        }
        return parsed;
    }

    /// Reads a name, a path or a user name. White space at its ends is an error and is not removed,
    /// because a different name is a different cluster, and a different path is different data.
    @Nullable String label(String name) {
        YamlValue value = value(name);
        String text = value == null ? null : asText(name, value, "text");
        if (text == null || value == null) {
            return text;
        }
        warnAboutLeftovers(name, text);
        if (!UNMEANT.matcher(text).find()) {
            return text;
        }
        wrong(name, value, "no space, line break or invisible character at the start or end");
        return text.strip();
    }

    /// Warns about a variable that a shell or a deployment tool should have replaced, and about the
    /// quotation marks that `docker run --env-file` keeps. Patroni also uses both literally.
    private void warnAboutLeftovers(String name, String text) {
        if (VARIABLE.matcher(text).find()) {
            warn(name, "is used literally: ~ and ${...} are not expanded");
        }
        if (text.matches("\"[^\"]+\"|'[^']+'")) {
            warn(name, "is enclosed in quotation marks, which become part of the value");
        }
    }

    /// Reads a name that must be present and not blank.
    String required(SettingDefinition<String> setting, String expected) {
        String name = setting.name();
        YamlValue value = value(name);
        String text = value == null ? null : asText(name, value, expected);
        if (value == null || (text != null && text.isBlank())) {
            missing(name, expected);
            return "";
        }
        return text == null ? "" : Objects.requireNonNullElse(label(name), "");
    }

    /// Reads a secret, which is one line. A trailing line break comes from a YAML block or from a
    /// file, and is not part of the secret. No message shows the value.
    @Nullable Secret secret(SettingDefinition<?> setting) {
        String name = setting.name();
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
                    "begins or ends with a space, a typographic quotation mark or an"
                            + " invisible character, which becomes part of the value");
        }
        return new Secret(line);
    }

    /// Removes a byte order mark and trailing line breaks.
    static String line(String secret) {
        return TextFile.unmarked(secret).replaceFirst("[\\r\\n]+$", "");
    }

    /// YAML reads an unquoted value that begins with # or & as a comment or an anchor. Debian's
    /// file leaves the superuser's password out on purpose, because it logs in over a Unix socket.
    private void warnAboutNoSecret(String name) {
        if (mapping.entries().get(name) instanceof YamlValue.Scalar(var origin, _, String text)
                && text.isEmpty()
                && !(problems.isBareKey(origin) && key(name).endsWith(".superuser.password"))) {
            problems.warning(
                    origin,
                    key(name),
                    "has no value; a value that begins with # or & needs quotes");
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

    /// A number is accepted as text only if YAML preserves its spelling. Patroni reads 0600 as an
    /// octal number and `yes` as a Boolean value, so both are refused.
    private static @Nullable String textOf(YamlValue.Scalar scalar) {
        return switch (scalar.value()) {
            case String text -> text;
            case Double _ -> scalar.text();
            case Long number when number.toString().equals(scalar.text()) -> scalar.text();
            case BigInteger number when number.toString().equals(scalar.text()) -> scalar.text();
            case null, default -> null;
        };
    }

    /// Reads an integer that may exceed the range of `int` and must not be negative.
    long unsignedLong(SettingDefinition<Long> setting) {
        YamlValue value = value(setting);
        Long number = value == null ? null : asNumber(value);
        if (value != null && (number == null || number < 0)) {
            wrong(setting.name(), value, range(0, Integer.MAX_VALUE));
            return setting.requireDefault();
        }
        return setting.orDefault(number);
    }

    private static String range(int minimum, int maximum) {
        return maximum == Integer.MAX_VALUE
                ? "an integer of at least " + minimum
                : "an integer from " + minimum + " to " + maximum;
    }

    /// Reads an integer. Like Patroni, this method also accepts one in quotes.
    static @Nullable Long asNumber(YamlValue value) {
        if (!(value instanceof YamlValue.Scalar scalar)) {
            return null;
        }
        return switch (scalar.value()) {
            case Long number -> number;
            // Programs that have only floating-point numbers write 30.0 and 1.048576e+06.
            case Double number -> wholeNumber(number.toString());
            case String text -> wholeNumber(text.strip());
            case null, default -> null;
        };
    }

    private static @Nullable Long wholeNumber(String text) {
        if (!text.matches("[-+]?\\d{1,18}(\\.\\d{1,18})?([eE][-+]?\\d{1,2})?")) {
            return null;
        }
        try {
            return new BigDecimal(text).longValueExact();
        } catch (ArithmeticException _) {
            return null;
        }
    }

    /// Reads a Boolean value, also in the spellings that Patroni accepts in quotes, such as `"on"`.
    private static @Nullable Boolean asFlag(YamlValue value) {
        return value instanceof YamlValue.Scalar scalar
                ? scalar.value() instanceof Boolean truth ? truth : BooleanSetting.of(scalar.text())
                : null;
    }

    private List<String> asList(String name, SettingType.TextListType type, YamlValue value) {
        List<String> texts = asTexts(name, value);
        if (!texts.stream().allMatch(type.isValid())) {
            wrongBelow(name, type.expected());
        }
        return texts;
    }

    private @Nullable Object asNames(
            String name, SettingType.CheckedNamesType type, YamlValue value) {
        List<String> texts =
                value instanceof YamlValue.Scalar scalar
                        ? List.of(scalar.text())
                        : asTexts(name, value);
        List<String> names = type.split(String.join(",", texts));
        return checked(
                name,
                value,
                names.stream().allMatch(type.isValid()) ? names : null,
                type.expected());
    }

    private List<String> asTexts(String name, YamlValue value) {
        List<String> texts = new ArrayList<>();
        if (value instanceof YamlValue.Listing list) {
            for (YamlValue item : list.items()) {
                String text = item instanceof YamlValue.Scalar scalar ? textOf(scalar) : null;
                if (text == null) {
                    problems.error(item.origin(), key(name), item, "a list of strings");
                } else {
                    texts.add(text);
                }
            }
        } else {
            wrong(name, value, "a list of strings");
        }
        return Collections.unmodifiableList(texts);
    }

    /// Returns a list, which is empty if the setting is absent.
    List<String> texts(SettingDefinition<List<String>> setting) {
        return Objects.requireNonNullElse(find(setting), List.of());
    }

    /// Reads a mapping whose keys the user chooses and whose values are scalars.
    Map<String, YamlValue.Scalar> scalars(SettingDefinition<?> setting) {
        String name = setting.name();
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
            // The section itself has been reported as invalid.
            return;
        }
        YamlValue value = mapping.entries().get(name);
        Origin here = value == null ? origin() : value.origin();
        problems.error(here, key(name), "nothing", expected);
    }

    void missing(SettingDefinition<?> setting, String expected) {
        missing(setting.name(), expected);
    }

    void wrong(String name, YamlValue value, String expected) {
        problems.error(value.origin(), key(name), value, expected);
    }

    /// Reports a value at any depth below this section, unless it has been reported already.
    ///
    /// @param path relative to this section, with dots. The name of a parameter may contain dots.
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

    /// Reports an error if a setting that Tamada does not support is present.
    void refuse(String name, String why) {
        YamlValue value = value(name);
        if (value != null) {
            problems.notBuilt(value.origin(), key(name), "this setting", why);
        }
    }

    /// Adds a warning if the setting is present.
    void warn(String name, String why) {
        YamlValue value = value(name);
        if (value != null) {
            problems.warning(value.origin(), key(name), why);
        }
    }

    void warn(SettingDefinition<?> setting, String why) {
        warn(setting.name(), why);
    }

    /// Accepts a key that the user has chosen and that no reader reads.
    void ignore(String name) {
        known.add(name);
    }

    /// Warns about the keys that are neither in the schema nor have been read. Call this last.
    void warnAboutTheRest() {
        if (unknownKeysAreReported) {
            return;
        }
        unknownKeysAreReported = true;
        known.addAll(schema.namesIn(schemaKey));
        problems.knows(path, known);
        for (Map.Entry<String, YamlValue> entry : mapping.entries().entrySet()) {
            if (!known.contains(entry.getKey())) {
                problems.unknown(path, entry.getKey(), entry.getValue());
            }
        }
    }
}
