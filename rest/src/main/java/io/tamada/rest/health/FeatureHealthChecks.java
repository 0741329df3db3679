package io.tamada.rest.health;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the results of the health checks that belong to features. A feature publishes each new
/// result, so the thread that answers health checks never runs code of a feature.
public final class FeatureHealthChecks {

    /// These paths are fixed, because they must also be answered while their feature is not
    /// running, and by the process that stands in for the agent during a hot restart.
    public static final List<String> PATHS = List.of("/pooler", "/pooler/read-only");

    /// @param healthy whether the response has status 200 rather than 503.
    /// @param provisional whether the feature is still examining a process that it has adopted. A
    ///     restarted agent does not take over the API yet, because a proxy would drop its clients.
    /// @param json the body of the response.
    public record PublishedHealth(boolean healthy, boolean provisional, String json) {}

    private static final PublishedHealth UNPUBLISHED =
            new PublishedHealth(false, true, "{\"error\": \"the feature is not running\"}");

    private final Map<String, PublishedHealth> results = new ConcurrentHashMap<>();

    public void publish(String path, PublishedHealth result) {
        if (!PATHS.contains(path)) {
            throw new IllegalArgumentException(path + " is not the path of a health check");
        }
        results.put(path, result);
    }

    public PublishedHealth get(String path) {
        return results.getOrDefault(path, UNPUBLISHED);
    }

    /// Whether no result is provisional.
    public boolean areSettled() {
        return PATHS.stream().noneMatch(path -> get(path).provisional());
    }
}
