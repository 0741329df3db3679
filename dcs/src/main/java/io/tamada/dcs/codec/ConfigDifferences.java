package io.tamada.dcs.codec;

import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Compares two versions of the dynamic configuration. A list is compared as one value.
public final class ConfigDifferences {

    /// Receives a setting that differs. A value is null if the setting is absent.
    @FunctionalInterface
    public interface DifferenceConsumer {
        void accept(String path, @Nullable JsonNode before, @Nullable JsonNode after);
    }

    private ConfigDifferences() {}

    /// Reports the differences in the order of their paths.
    public static void forEach(JsonNode before, JsonNode after, DifferenceConsumer consumer) {
        compare("", before, after, consumer);
    }

    private static void compare(
            String path,
            @Nullable JsonNode before,
            @Nullable JsonNode after,
            DifferenceConsumer consumer) {
        TreeSet<String> names = new TreeSet<>();
        if (isObjectOrAbsent(before) && isObjectOrAbsent(after)) {
            addNames(before, names);
            addNames(after, names);
        }
        for (String name : names) {
            compare(
                    path.isEmpty() ? name : path + "." + name,
                    before == null ? null : before.get(name),
                    after == null ? null : after.get(name),
                    consumer);
        }
        if (names.isEmpty() && !Objects.equals(before, after)) {
            consumer.accept(path, before, after);
        }
    }

    private static boolean isObjectOrAbsent(@Nullable JsonNode node) {
        return node == null || node.isObject();
    }

    private static void addNames(@Nullable JsonNode node, Set<String> names) {
        if (node != null) {
            node.propertyNames().forEach(names::add);
        }
    }
}
