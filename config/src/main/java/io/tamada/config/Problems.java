package io.tamada.config;

import io.tamada.platform.settings.SettingsSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Collects the errors and warnings about the settings, so that one run reports all of them.
public final class Problems {

    /// The dynamic configuration is checked by the HA loop, and can have a problem in each value.
    private static final int MAX_PER_KIND = 1000;

    /// One message, which begins with the place where the value was written.
    private record Line(Origin origin, String text) {
        @Override
        public String toString() {
            return origin + ": " + text;
        }
    }

    /// An error prevents the agent from starting, and a warning does not.
    private final List<Line> errors = new ArrayList<>();

    private final Set<String> wrongKeys = new HashSet<>();
    private final List<Line> warnings = new ArrayList<>();
    private final List<Unknown> unknown = new ArrayList<>();
    private final List<UnsupportedSetting> unsupported = new ArrayList<>();
    private final KnownKeys known = new KnownKeys();

    /// The lines that end with the colon of their key, so no value was lost as a comment or anchor.
    private final Set<Origin> bareKeys = new HashSet<>();

    void noteBareKey(Origin origin) {
        bareKeys.add(origin);
    }

    boolean isBareKey(Origin origin) {
        return bareKeys.contains(origin);
    }

    void error(Origin origin, String key, YamlValue found, String expected) {
        error(origin, key, SafeText.of(key, found), expected);
    }

    /// @param found a description of the value; text of the user must have passed through
    ///     [SafeText].
    void error(Origin origin, String key, String found, String expected) {
        if (errors.size() < MAX_PER_KIND) {
            errors.add(new Line(origin, prefix(key) + "found " + found + ", expected " + expected));
            wrongKeys.add(key);
        }
    }

    /// Reports a setting that Tamada does not support and must not ignore.
    void notBuilt(Origin origin, String key, String found, String why) {
        errors.add(
                new Line(
                        origin,
                        prefix(key) + "found " + found + ", which is not supported: " + why));
    }

    /// Reports an [UnsupportedSetting]. For the agent of an existing cluster, it is a warning.
    void unsupported(Origin origin, String key, String found, String why) {
        String text = prefix(key) + "found " + found + ", which is not supported: " + why;
        unsupported.add(new UnsupportedSetting(origin.toString(), key, text));
        warnings.add(new Line(origin, text));
    }

    List<UnsupportedSetting> unsupported() {
        return List.copyOf(unsupported);
    }

    void warning(Origin origin, String key, String text) {
        if (warnings.size() < MAX_PER_KIND) {
            warnings.add(new Line(origin, prefix(key) + text));
        }
    }

    /// Records the keys that a section may have, whether or not they are present.
    void knows(String section, Set<String> keys) {
        known.add(section, keys);
    }

    /// Records an unknown key. The suggestion is chosen later, when all sections have been read.
    void unknown(String section, String key, YamlValue value) {
        if (unknown.size() < MAX_PER_KIND) {
            unknown.add(new Unknown(section, key, value));
        }
    }

    private record Unknown(String section, String key, YamlValue value) {}

    private String message(Unknown one) {
        return prefix(SettingsSchema.key(one.section(), SafeText.printable(one.key())))
                + "unknown key, ignored"
                + known.hint(one.section(), one.key(), one.value());
    }

    /// Returns the messages about unknown keys, without their places.
    List<String> unknown() {
        return unknown.stream().map(this::message).toList();
    }

    /// Whether an error names this key, or one below or above it.
    boolean hasError(String key) {
        return isWrong(key) || wrongKeys.stream().anyMatch(one -> one.startsWith(key + "."));
    }

    /// Whether an error names this key, or one above it.
    boolean isWrong(String key) {
        return wrongKeys.stream()
                .anyMatch(one -> !one.isEmpty() && (key + ".").startsWith(one + "."));
    }

    boolean hasErrors() {
        return !errors.isEmpty();
    }

    List<String> errors() {
        return texts(errors);
    }

    List<String> warnings() {
        List<Line> all = new ArrayList<>(warnings);
        unknown.forEach(one -> all.add(new Line(one.value().origin(), message(one))));
        return texts(all);
    }

    private static List<String> texts(List<Line> lines) {
        List<Line> sorted = new ArrayList<>(lines);
        sorted.sort(
                Comparator.comparing((Line line) -> line.origin().source())
                        .thenComparingInt(line -> line.origin().line()));
        List<String> texts = new ArrayList<>();
        for (Line line : sorted) {
            texts.add(line.toString());
        }
        return List.copyOf(texts);
    }

    private static String prefix(String key) {
        return key.isEmpty() ? "" : key + ": ";
    }
}
