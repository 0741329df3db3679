package io.tamada.features.health;

import io.micronaut.http.HttpRequest;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import org.jspecify.annotations.Nullable;

/// Serves the results of the health checks of any member.
@Controller(HealthReport.PATH)
final class HealthController {

    private final RunningFeatures features;

    HealthController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the results of a member's health checks, without the names of objects.
    ///
    /// @param member the name of a member. The default is the leader.
    @Get
    @RequiresAccess(AccessLevel.PUBLIC)
    HealthReport getHealthReport(
            Caller caller, HttpRequest<?> http, @QueryValue("member") @Nullable String member) {
        HealthFeature feature = features.get(HealthFeature.class);
        return feature.publicRouter.route(
                caller,
                http,
                member,
                HealthReport.class,
                () -> feature.report(false).withoutNames());
    }

    /// Returns the results of a member's health checks, with names and the commands of remedies.
    ///
    /// @param member the name of a member. The default is the leader.
    /// @param refresh `true` queries PostgreSQL first, which takes up to six seconds.
    @Get("/details")
    @RequiresRole(AccessRole.VIEWER)
    @RequiresAccess(AccessLevel.AUTHENTICATED)
    HealthReport getHealthDetails(
            Caller caller,
            HttpRequest<?> http,
            @QueryValue("member") @Nullable String member,
            @QueryValue("refresh") @Nullable String refresh) {
        boolean refreshes = "true".equalsIgnoreCase(refresh);
        if (!refreshes && refresh != null && !refresh.matches("(?i)(false)?")) {
            throw ProblemException.invalidRequest(
                    "refresh: found '%.40s', expected true or false".formatted(refresh));
        }
        HealthFeature feature = features.get(HealthFeature.class);
        return feature.router.route(
                caller, http, member, HealthReport.class, () -> feature.report(refreshes));
    }
}
