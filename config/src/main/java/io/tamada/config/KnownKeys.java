package io.tamada.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The keys of all sections, to find the one that a mistyped or misplaced key was meant to be.
final class KnownKeys {

    private final Map<String, Set<String>> sections = new LinkedHashMap<>();

    void add(String section, Set<String> keys) {
        sections.put(section, keys);
    }

    static String path(String section, String key) {
        return section.isEmpty() ? key : section + "." + key;
    }

    /// The key that may have been meant, as text after a semicolon; empty where nothing is near.
    String hint(String section, String key, YamlValue value) {
        if (section.matches("bootstrap|postgresql")
                && value instanceof YamlValue.Mapping user
                && user.entries().containsKey("password")) {
            return "; a user to create belongs in bootstrap.users." + key;
        }
        String nearest = elsewhere(section, key, value);
        String here = NearestKey.to(key, sections.getOrDefault(section, Set.of()));
        if (here != null && (nearest == null || NearestKey.isAlike(key, here))) {
            nearest = path(section, here);
        }
        if (nearest != null) {
            return "; nearest known key: " + nearest;
        }
        boolean ofServer = section.equals("postgresql") || section.endsWith(".postgresql");
        return ofServer && value instanceof YamlValue.Scalar
                ? "; a parameter of PostgreSQL belongs in " + path(section, "parameters." + key)
                : "";
    }

    /// The same key in another section: one below this section first, else the nearest to the top.
    private @Nullable String elsewhere(String section, String key, YamlValue value) {
        List<String> found = new ArrayList<>();
        sections.forEach(
                (other, keys) -> {
                    boolean fits =
                            value instanceof YamlValue.Scalar || !other.endsWith(".bin_name");
                    if (fits && !other.equals(section) && keys.contains(key)) {
                        found.add(path(other, key));
                    }
                });
        String best = null;
        for (String candidate : found) {
            if (best == null || rank(section, candidate) < rank(section, best)) {
                best = candidate;
            }
        }
        return best;
    }

    private static int rank(String section, String candidate) {
        int depth = candidate.split("\\.", -1).length;
        return !section.isEmpty() && candidate.startsWith(section + ".") ? depth - 100 : depth;
    }
}
