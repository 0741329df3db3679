package io.tamada.rest.http;

import io.tamada.rest.health.FeatureHealthChecks;
import io.tamada.rest.health.HealthCheck;
import org.jspecify.annotations.Nullable;

/// The health check behind a path. Health checks are the only endpoints that have no controller.
/// A path must match as a whole, unlike in Patroni, where `/x-primary-y` is also a health check.
sealed interface HealthPath {

    record OfServer(HealthCheck check) implements HealthPath {}

    record OfFeature(String path) implements HealthPath {}

    /// Returns null if the path is not that of a health check.
    static @Nullable HealthPath of(Target target) {
        return switch (target.endpoint()) {
            case "/", "/primary", "/read-write", "/master" -> new OfServer(HealthCheck.PRIMARY);
            case "/leader" -> new OfServer(HealthCheck.LEADER);
            case "/standby-leader", "/standby_leader" -> new OfServer(HealthCheck.STANDBY_LEADER);
            case "/replica" -> new OfServer(HealthCheck.REPLICA);
            case "/read-only" -> new OfServer(HealthCheck.READ_ONLY);
            case "/sync", "/synchronous" -> new OfServer(HealthCheck.SYNC);
            case "/read-only-sync", "/read-only-synchronous" ->
                    new OfServer(HealthCheck.READ_ONLY_SYNC);
            case "/quorum" -> new OfServer(HealthCheck.QUORUM);
            case "/read-only-quorum" -> new OfServer(HealthCheck.READ_ONLY_QUORUM);
            case "/async", "/asynchronous" -> new OfServer(HealthCheck.ASYNC);
            case "/health" -> new OfServer(HealthCheck.HEALTH);
            case "/liveness" -> new OfServer(HealthCheck.LIVENESS);
            case "/readiness" -> new OfServer(HealthCheck.READINESS);
            case String path when FeatureHealthChecks.PATHS.contains(path) -> new OfFeature(path);
            default -> null;
        };
    }
}
