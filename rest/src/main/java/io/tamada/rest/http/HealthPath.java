package io.tamada.rest.http;

import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.HealthCheck;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The health check behind a path. Health checks are the only endpoints that have no controller.
/// A path must match as a whole, unlike in Patroni, where `/x-primary-y` is also a health check.
public sealed interface HealthPath {

    record OfServer(HealthCheck check) implements HealthPath {}

    record OfFeature(String path) implements HealthPath {}

    /// The checks of the server by path. The OpenAPI document is derived from this table too.
    Map<String, HealthCheck> SERVER_CHECKS =
            Map.ofEntries(
                    Map.entry("/", HealthCheck.PRIMARY),
                    Map.entry("/primary", HealthCheck.PRIMARY),
                    Map.entry("/read-write", HealthCheck.PRIMARY),
                    Map.entry("/master", HealthCheck.PRIMARY),
                    Map.entry("/leader", HealthCheck.LEADER),
                    Map.entry("/standby-leader", HealthCheck.STANDBY_LEADER),
                    Map.entry("/standby_leader", HealthCheck.STANDBY_LEADER),
                    Map.entry("/replica", HealthCheck.REPLICA),
                    Map.entry("/read-only", HealthCheck.READ_ONLY),
                    Map.entry("/sync", HealthCheck.SYNC),
                    Map.entry("/synchronous", HealthCheck.SYNC),
                    Map.entry("/read-only-sync", HealthCheck.READ_ONLY_SYNC),
                    Map.entry("/read-only-synchronous", HealthCheck.READ_ONLY_SYNC),
                    Map.entry("/quorum", HealthCheck.QUORUM),
                    Map.entry("/read-only-quorum", HealthCheck.READ_ONLY_QUORUM),
                    Map.entry("/async", HealthCheck.ASYNC),
                    Map.entry("/asynchronous", HealthCheck.ASYNC),
                    Map.entry("/health", HealthCheck.HEALTH),
                    Map.entry("/liveness", HealthCheck.LIVENESS),
                    Map.entry("/readiness", HealthCheck.READINESS));

    /// Returns null if the path is not that of a health check.
    static @Nullable HealthPath of(RequestTarget target) {
        String path = target.endpoint();
        HealthCheck check = SERVER_CHECKS.get(path);
        if (check != null) {
            return new OfServer(check);
        }
        return FeatureHealthChecks.PATHS.contains(path) ? new OfFeature(path) : null;
    }
}
