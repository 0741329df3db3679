package io.tamada.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Reads the command-line options of a PostgreSQL tool in the forms that Patroni accepts: a
/// mapping, or a list whose items are a name, `name=value` or a single `name: value` pair.
final class ToolOptions {

    private ToolOptions() {}

    /// Returns the options in the form `--name` or `--name=value`.
    ///
    /// @param reserved the names of the options that the agent sets itself.
    static List<String> read(Section section, String key, Set<String> reserved) {
        return read(section, key, option -> reserved.contains(nameOf(option)));
    }

    static String nameOf(String option) {
        int value = option.indexOf('=');
        return value < 0 ? option : option.substring(0, value);
    }

    /// @param reserved tests whether the agent itself sets an option, given as `name` or
    ///     `name=value`.
    static List<String> read(Section section, String key, Predicate<String> reserved) {
        List<String> options = new ArrayList<>();
        switch (section.value(key)) {
            case null -> {}
            case YamlValue.Listing list -> {
                for (YamlValue item : list.items()) {
                    item(section, key, item, reserved, options);
                }
            }
            case YamlValue.Mapping mapping -> pairs(section, key, mapping, reserved, options);
            case YamlValue.Scalar scalar ->
                    section.wrong(key, scalar, "a list of options such as - data-checksums");
        }
        return options;
    }

    private static void item(
            Section section,
            String key,
            YamlValue item,
            Predicate<String> reserved,
            List<String> into) {
        if (item instanceof YamlValue.Mapping pair && pair.entries().size() == 1) {
            pairs(section, key, pair, reserved, into);
        } else if (item instanceof YamlValue.Scalar(var origin, String _, String text)) {
            if (allowed(section, key, origin, text, reserved)) {
                into.add("--" + text);
            }
        } else {
            section.problems()
                    .error(
                            item.origin(),
                            section.key(key),
                            item,
                            "the name of an option, or a single name: value pair");
        }
    }

    private static void pairs(
            Section section,
            String key,
            YamlValue.Mapping mapping,
            Predicate<String> reserved,
            List<String> into) {
        for (Map.Entry<String, YamlValue> entry : mapping.entries().entrySet()) {
            if (!(entry.getValue() instanceof YamlValue.Scalar value)) {
                section.problems()
                        .error(
                                entry.getValue().origin(),
                                section.key(key) + "." + entry.getKey(),
                                entry.getValue(),
                                "a single value");
            } else {
                String text =
                        value.value() == null
                                ? entry.getKey()
                                : entry.getKey() + "=" + value.text();
                if (allowed(section, key, value.origin(), text, reserved)) {
                    into.add("--" + text);
                }
            }
        }
    }

    private static boolean allowed(
            Section section, String key, Origin origin, String text, Predicate<String> reserved) {
        String option = nameOf(text);
        if (!option.matches("[a-z][a-z-]*")) {
            section.problems()
                    .error(
                            origin,
                            section.key(key),
                            SafeText.text(option),
                            "the long name of an option, without leading dashes");
            return false;
        }
        if (reserved.test(text)) {
            section.problems()
                    .warning(
                            origin,
                            section.key(key),
                            "option " + option + " is set by the agent itself, ignored");
            return false;
        }
        return true;
    }
}
