package io.tamada.rest.control;

import io.tamada.core.text.Spelling;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/// The fields of a request that its command does not know. Patroni ignores them, and clients rely
/// on that. A misspelled known field is the exception: without `candidate` another member would be
/// promoted, and without `scheduled_at` the switchover would start immediately.
record UnknownFields(List<String> names, Set<String> known) {

    private static final int NAMES_SHOWN = 10;
    private static final int NAME_LENGTH_SHOWN = 60;

    /// Two names that begin with this many equal letters mean the same, like `scheduled_at` and
    /// `schedule`, or `leader` and `leader_name`.
    private static final int COMMON_PREFIX = 6;

    static UnknownFields of(ObjectNode body, Set<String> known) {
        return new UnknownFields(
                body.properties().stream()
                        .map(Map.Entry::getKey)
                        .filter(name -> !known.contains(name))
                        .toList(),
                known);
    }

    /// The error message for the first misspelled field; null if there is none.
    @Nullable String misspelling() {
        for (String name : names) {
            for (String candidate : new TreeSet<>(known)) {
                if (isNearMiss(Spelling.letters(name), Spelling.letters(candidate))) {
                    return "Unknown parameter: %s. Did you mean %s? Nothing was changed."
                            .formatted(printable(name), candidate);
                }
            }
        }
        return null;
    }

    /// The warning, in characters that are safe in a log line and in an HTTP header.
    String warning() {
        List<String> shown =
                names.stream().limit(NAMES_SHOWN).map(UnknownFields::printable).toList();
        return "Unknown parameters were ignored: "
                + String.join(", ", shown)
                + (names.size() > NAMES_SHOWN ? ", ..." : "");
    }

    private static boolean isNearMiss(String name, String known) {
        int tolerance = known.length() > COMMON_PREFIX ? 2 : 1;
        return name.regionMatches(0, known, 0, COMMON_PREFIX)
                || (Math.abs(name.length() - known.length()) <= tolerance
                        && Spelling.distance(name, known) <= tolerance);
    }

    private static String printable(String name) {
        return name.substring(0, Math.min(name.length(), NAME_LENGTH_SHOWN))
                .replaceAll("[^\\w .-]", "?");
    }
}
