package io.tamada.features.kubernetes;

import io.tamada.rest.control.ConfigPatch;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Compares two versions of the settings that a release declares.
final class DeclaredConfig {

    /// These mappings can have entries from other sources. Any other mapping, such as the
    /// definition of a slot, is removed as a whole when it is no longer declared.
    private static final Set<String> SHARED_SECTIONS =
            Set.of("postgresql", "parameters", "slots", "tamada", "backup", "pooling");

    private static final String MODE = "synchronous_mode";

    private DeclaredConfig() {}

    /// Returns the declaration of a release whose values name no replication mode. That is quorum
    /// commit, unless the cluster already has the default of earlier charts. The chart still
    /// declares that default, because it cannot know the cluster, and earlier agents read it too.
    static JsonNode withDefaultMode(JsonNode before, JsonNode declared) {
        return declared instanceof ObjectNode settings
                        && settings.path(MODE).booleanValue(false)
                        && !before.path(MODE).booleanValue(false)
                ? settings.deepCopy().put(MODE, "quorum")
                : declared;
    }

    /// Returns the body for `PATCH /config`. It names only the settings whose declaration has
    /// changed, so everything that an operator or a feature has set stays as it is.
    static ObjectNode patch(JsonNode before, JsonNode after) {
        return ConfigPatch.between(before, after, SHARED_SECTIONS);
    }
}
