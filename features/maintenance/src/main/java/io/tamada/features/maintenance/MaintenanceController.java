package io.tamada.features.maintenance;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;

/// Shows replaced binaries and the maintenance window.
@Controller(MaintenanceStatus.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class MaintenanceController {

    private final RunningFeatures features;

    MaintenanceController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the replaced binaries of each member, the maintenance window and its last restart.
    @Get
    MaintenanceStatus getMaintenance() {
        return features.get(MaintenanceFeature.class).clusterStatus();
    }

    /// Returns the replaced binaries that this member's server still runs.
    @Get("/member")
    ServerBinaries getServerBinaries() {
        return features.get(MaintenanceFeature.class).ownBinaries();
    }
}
