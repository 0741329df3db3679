package io.tamada.features.logical;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/// Compares names that different versions have printed. A later version has more keywords, which it
/// quotes in a name, and which it prints without a schema in a type such as `json`.

final class ObjectSpelling {

    /// Java and PostgreSQL read this expression alike. The group is what remains of a match.
    static final String VARIATIONS = "\"([a-z_][a-z0-9_]*)\"|pg_catalog[.]| on(?= language )";

    private static final Pattern PATTERN = Pattern.compile(VARIATIONS);

    private ObjectSpelling() {}

    private static String plain(String text) {
        return PATTERN.matcher(text).replaceAll("$1");
    }

    /// Returns a test for whether a name is one of these.
    static Predicate<String> among(List<String> names) {
        Set<String> known = names.stream().map(ObjectSpelling::plain).collect(Collectors.toSet());
        return name -> known.contains(plain(name));
    }

    /// Compares two values of a catalog. Texts that a user has written must be identical.
    static boolean isSame(String aspect, JsonNode one, JsonNode other) {
        if (one.equals(other)
                || aspect.matches(
                        "prosrc|description|label|.*options|.*config|.* (expression|statement)")) {
            return one.equals(other);
        } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
            return IntStream.range(0, one.size())
                    .allMatch(i -> isSame(aspect, one.get(i), other.get(i)));
        }
        return one.isString()
                && other.isString()
                && plain(one.asString("")).equals(plain(other.asString("")));
    }
}
