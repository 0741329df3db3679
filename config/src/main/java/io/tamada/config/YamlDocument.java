package io.tamada.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses arbitrary YAML from an operator into the same values that Patroni would read.
public final class YamlDocument {

    private YamlDocument() {}

    /// The parsed value or the errors.
    public sealed interface YamlResult {

        /// @param value a map with text keys, a list, text, a number, a boolean, or null.
        record Read(@Nullable Object value) implements YamlResult {}

        record Refused(List<String> errors) implements YamlResult {}
    }

    /// @param source the name of the text in error messages.
    public static YamlResult parse(String text, String source) {
        if (text.isBlank()) {
            return new YamlResult.Read(null);
        }
        Problems problems = new Problems();
        YamlValue value = new YamlReader(problems).value(text, source, null);
        return value == null || problems.hasErrors()
                ? new YamlResult.Refused(problems.errors())
                : new YamlResult.Read(plain(value));
    }

    /// Returns the settings from the environment variables as a tree.
    public static Map<String, Object> ofEnvironment(Map<String, String> environment) {
        return YamlValue.plainMap(new Environment(new Problems()).read(environment));
    }

    /// Nulls are preserved, unlike in an agent's file, because a null in a change removes a
    /// setting.
    private static @Nullable Object plain(YamlValue value) {
        return switch (value) {
            case YamlValue.Scalar scalar -> scalar.value();
            case YamlValue.Listing list -> {
                List<@Nullable Object> items = new ArrayList<>();
                list.items().forEach(item -> items.add(plain(item)));
                yield items;
            }
            case YamlValue.Mapping mapping -> {
                Map<String, @Nullable Object> map = new LinkedHashMap<>();
                mapping.entries().forEach((key, item) -> map.put(key, plain(item)));
                yield map;
            }
        };
    }
}
