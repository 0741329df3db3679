package io.tamada.chaos.cluster;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Builds JSON documents that take much memory when they are parsed.
final class ExpensiveJson {

    private ExpensiveJson() {}

    static String joined(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }

    /// Returns a list with a little fewer tokens than given, and about one byte for each.
    static String nestedLists(int tokens) {
        return "[" + joined(tokens / 80 - 1, _ -> "[".repeat(40) + "]".repeat(40)) + "]";
    }

    /// Returns a list with a little fewer tokens than given, and about two bytes for each.
    static String nestedObjects(int tokens) {
        return "["
                + joined(tokens / 122 - 1, _ -> "{\"a\":".repeat(40) + "{}" + "}".repeat(40))
                + "]";
    }

    /// Returns a valid configuration of a little less than 500,000 bytes.
    ///
    /// @param variant makes the configurations differ.
    static String largestConfig(int variant) {
        return """
        {"ttl":30,"loop_wait":1,"retry_timeout":10,"postgresql":{"pg_hba":[%s,\
        "local all all trust","host all all 127.0.0.1/32 trust",\
        "host replication all 127.0.0.1/32 trust"]}}\
        """
                .formatted(
                        joined(19_000, n -> "\"local a %02d%05d reject\"".formatted(variant, n)));
    }
}
