package io.tamada.rest.status;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.status.FeatureReport.FeatureList;

/// Reports the health, the checks and the status sections of this member's features.
@Controller(FeatureReport.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class FeatureController {

    private final FeatureReports reports;

    FeatureController(FeatureReports reports) {
        this.reports = reports;
    }

    /// Lists the features of this member.
    @Get
    FeatureList listFeatures() {
        return new FeatureList(reports.reports());
    }

    /// Returns one feature of this member.
    @Get("/{name}")
    FeatureReport getFeature(String name) {
        return reports.reports().stream()
                .filter(report -> report.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        new ProblemException(
                                404, "not_found", "this member has no feature " + name));
    }
}
