package io.tamada.features.clusters;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.clusters.changeover.ChangeoverSurvey;
import io.tamada.features.clusters.shared.Changeover;
import io.tamada.postgres.sql.SqlFailure;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import java.io.IOException;

/// Assesses an upgrade by changeover. The operation `upgrade-changeover` carries it out.
@Controller("/v1")
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class ChangeoverController {

    private final RunningFeatures features;

    ChangeoverController(RunningFeatures features) {
        this.features = features;
    }

    /// Checks whether a cluster can be upgraded by changeover, and changes nothing. The member's
    /// machine must have a node of that cluster.
    @Post("/changeover-assessment")
    @RequiresRole(AccessRole.ADMIN)
    @Unaudited
    Changeover.ChangeoverAssessment assessChangeover(@Body Changeover.ChangeoverRequest request) {
        String problem = request.problem();
        if (problem != null) {
            throw ProblemException.invalidRequest(problem);
        }
        try {
            return new ChangeoverSurvey(
                            features.get(ClustersFeature.class).host().machine(), request)
                    .run()
                    .assessment();
        } catch (IOException | SqlFailure failure) {
            throw ProblemException.unavailable(String.valueOf(failure.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ProblemException.unavailable("The agent is stopping.");
        }
    }
}
