package io.tamada.config;

import io.tamada.platform.settings.SettingsSchema;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Everything that is wrong with the settings, collected so that one run reports all of it.
public final class Problems {

    /// One line for the operator, with the place first.
    private record Line(Origin origin, String text) {
        @Override
        public String toString() {
            return origin + ": " + text;
        }
    }

    /// What keeps the agent from starting at all, and what it merely mentions.
    private final List<Line> errors = new ArrayList<>();

    private final Set<String> wrongKeys = new HashSet<>();
    private final List<Line> warnings = new ArrayList<>();
    private final List<Unknown> unknown = new ArrayList<>();
    private final KnownKeys known = new KnownKeys();

    void error(Origin origin, String key, YamlValue found, String expected) {
        error(origin, key, SafeText.of(key, found), expected);
    }

    /// @param found in words; what the user has written only as [SafeText] has it.
    void error(Origin origin, String key, String found, String expected) {
        errors.add(new Line(origin, prefix(key) + "found " + found + ", expected " + expected));
        wrongKeys.add(key);
    }

    /// A setting that Tamada does not have yet and that must not be passed over in silence.
    void notBuilt(Origin origin, String key, String found, String why) {
        errors.add(
                new Line(
                        origin,
                        prefix(key) + "found " + found + ", which is not built yet: " + why));
    }

    void warning(Origin origin, String key, String text) {
        warnings.add(new Line(origin, prefix(key) + text));
    }

    /// The keys that a section has, whether or not they are written.
    void knows(String section, Set<String> keys) {
        known.add(section, keys);
    }

    /// The key that may have been meant is told when all sections are known.
    void unknown(String section, String key, YamlValue value) {
        unknown.add(new Unknown(section, key, value));
    }

    private record Unknown(String section, String key, YamlValue value) {}

    private String sentence(Unknown one) {
        return prefix(SettingsSchema.key(one.section(), SafeText.printable(one.key())))
                + "unknown key, ignored"
                + known.hint(one.section(), one.key(), one.value());
    }

    /// The unknown keys alone, without their places.
    List<String> unknown() {
        return unknown.stream().map(this::sentence).toList();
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
        unknown.forEach(one -> all.add(new Line(one.value().origin(), sentence(one))));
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
