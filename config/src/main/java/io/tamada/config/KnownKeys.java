package io.tamada.config;

import io.tamada.platform.settings.SettingsSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Suggests the key that a misspelled or misplaced key was meant to be. It receives the keys of
/// each section that was read, which come from the schema and from the names that the user has
/// chosen.
final class KnownKeys {

    private final Map<String, Set<String>> sections = new LinkedHashMap<>();

    void add(String section, Set<String> keys) {
        sections.put(section, keys);
    }

    /// Returns a suggestion that begins with a semicolon, or an empty text if no key is similar.
    String hint(String section, String key, YamlValue value) {
        if (section.matches("bootstrap|postgresql")
                && value instanceof YamlValue.Mapping user
                && user.entries().containsKey("password")) {
            return "; define a role to create under bootstrap.users." + key;
        }
        String nearest = elsewhere(section, key, value);
        String here = NearestKey.to(key, sections.getOrDefault(section, Set.of()));
        if (here != null && (nearest == null || NearestKey.isAlike(key, here))) {
            nearest = SettingsSchema.key(section, here);
        }
        if (nearest != null) {
            return "; nearest known key: " + nearest;
        }
        boolean ofServer = section.equals("postgresql") || section.endsWith(".postgresql");
        return ofServer && value instanceof YamlValue.Scalar
                ? "; a PostgreSQL parameter belongs in "
                        + SettingsSchema.key(section, "parameters." + key)
                : "";
    }

    /// Finds the key in another section. A subsection is preferred, and then the shortest path.
    private @Nullable String elsewhere(String section, String key, YamlValue value) {
        List<String> found = new ArrayList<>();
        sections.forEach((other, keys) -> {
            boolean fits = value instanceof YamlValue.Scalar || !other.endsWith(".bin_name");
            if (fits && !other.equals(section) && keys.contains(key)) {
                found.add(SettingsSchema.key(other, key));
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
