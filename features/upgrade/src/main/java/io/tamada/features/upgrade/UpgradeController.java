package io.tamada.features.upgrade;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.os.FileFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Reports what this member can contribute to a major upgrade. The upgrade itself consists of the
/// durable operations `upgrade-check`, `upgrade`, `upgrade-confirm` and `upgrade-rollback`.
@Controller(MemberUpgradeReport.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class UpgradeController {

    private final RunningFeatures features;

    UpgradeController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns the installed versions of PostgreSQL, and the state of the data directory.
    ///
    /// @param to a major version, whose extensions and backup support are then reported too.
    @Get
    MemberUpgradeReport getUpgradeReport(@QueryValue("to") @Nullable String to) {
        if (to != null && !to.matches("\\d{1,3}")) {
            throw ProblemException.invalidRequest(
                    "to: found other text, expected a major version such as 17");
        }
        try {
            return features.get(UpgradeFeature.class).report(to == null ? 0 : Integer.parseInt(to));
        } catch (IOException failure) {
            throw ProblemException.unavailable(FileFailure.text(failure));
        }
    }
}
