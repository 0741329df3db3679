package io.tamada.features.tuning;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.tamada.features.api.RunningFeatures;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import java.io.IOException;

/// Serves the recommendations for this member.
@Controller(TuningReport.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class TuningController {

    private final RunningFeatures features;

    TuningController(RunningFeatures features) {
        this.features = features;
    }

    /// Compares this member's parameters with those that suit its node as it is now.
    @Get
    TuningReport getTuning() {
        return report(false);
    }

    /// Compares this member's parameters with those that suit its node as it was last measured.
    @Get("/applied")
    TuningReport getAppliedTuning() {
        return report(true);
    }

    /// Each report opens a connection, and the endpoints need no credentials.
    private synchronized TuningReport report(boolean usesSaved) {
        try {
            return features.get(TuningFeature.class).report(usesSaved);
        } catch (IOException | SqlFailure _) {
            throw ProblemException.unavailable(
                    "The parameters cannot be read, because PostgreSQL is not available.");
        }
    }
}
