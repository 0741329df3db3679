package io.tamada.config;

import io.tamada.platform.settings.ClusterSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the keys of a dynamic configuration that the schema does not have. Such a key is stored
/// anyway, because another version of Patroni or a script may use it, but a typing error should be
/// visible.
public final class UnknownKeys {

    private UnknownKeys() {}

    /// Returns a message for each unknown key.
    ///
    /// @param json the dynamic configuration; if it is not an object, no key is unknown.
    public static List<String> in(String json) {
        YamlValue.Mapping mapping = JsonValueReader.read(json);
        return mapping == null ? List.of() : in(mapping);
    }

    static List<String> in(YamlValue.Mapping mapping) {
        Problems problems = new Problems();
        var _ = DynamicCheck.checkKeys(Section.root(problems, mapping, ClusterSettings.schema()));
        return problems.unknown();
    }

    /// Returns a message for each unknown key that a change adds.
    ///
    /// @param before null if there is no earlier configuration.
    public static List<String> added(@Nullable String before, String after) {
        List<String> added = new ArrayList<>(in(after));
        if (before != null && !added.isEmpty()) {
            added.removeAll(in(before));
        }
        return added;
    }
}
