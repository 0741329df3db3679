package io.tamada.features.backup;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.features.api.DivergedWalReport;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.io.IOException;

/// Serves the part of `tamada why` that describes diverged WAL. The paths are outside `/v1`, so
/// that the members of a cluster without a password for the REST API can read the details too.
@Controller(DivergedWalReport.PATH)
final class DivergedWalController {

    private final RunningFeatures features;

    DivergedWalController(RunningFeatures features) {
        this.features = features;
    }

    /// Counts the transactions that this member has lost in a rewind or a re-clone.
    ///
    /// @return The report, without the names of tables.
    @Get
    @RequiresAccess(AccessLevel.PUBLIC)
    DivergedWalReport getDivergedWal() throws InterruptedException {
        return report(/* hasDetails= */ false);
    }

    /// Lists the tables that those transactions have changed, and the command that restores them.
    ///
    /// @return The report.
    @Get("/details")
    @RequiresAccess(AccessLevel.OPERATOR)
    @RequiresRole(AccessRole.VIEWER)
    DivergedWalReport getDivergedWalDetails() throws InterruptedException {
        return report(/* hasDetails= */ true);
    }

    private DivergedWalReport report(boolean hasDetails) throws InterruptedException {
        try {
            return features.get(BackupFeature.class).divergedWal().report(hasDetails);
        } catch (IOException _) {
            throw ProblemException.unavailable(
                    "The directory diverged-wal in the member's state directory cannot be read.");
        }
    }
}
