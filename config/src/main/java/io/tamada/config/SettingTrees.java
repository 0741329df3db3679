package io.tamada.config;

import java.util.LinkedHashMap;
import java.util.Map;

/// Combines settings that are held as nested maps.
public final class SettingTrees {

    private SettingTrees() {}

    /// Merges two sets of settings recursively. The values of `over` override those of `base`, and
    /// a null removes a setting.
    public static Map<String, Object> overlaid(Map<?, ?> base, Map<?, ?> over) {
        Map<String, Object> merged = new LinkedHashMap<>();
        base.forEach((key, value) -> merged.put(String.valueOf(key), value));
        over.forEach((key, after) ->
                merged.compute(
                        String.valueOf(key),
                        (_, before) ->
                                before instanceof Map<?, ?> lower
                                                && after instanceof Map<?, ?> upper
                                        ? overlaid(lower, upper)
                                        : after));
        return merged;
    }

    /// Returns an empty map if the key has no section.
    public static Map<?, ?> section(Map<?, ?> parent, String key) {
        return parent.get(key) instanceof Map<?, ?> section ? section : Map.of();
    }
}
