package io.tamada.features.sites;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;

/// Serves the outlook for each site.
@Controller(SiteReport.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class SitesController {

    private final RunningFeatures features;

    SitesController(RunningFeatures features) {
        this.features = features;
    }

    /// Says for each site whether its failure would stop writes or lose commits.
    @Get
    SiteReport getSites() {
        return features.get(SitesFeature.class).report();
    }
}
