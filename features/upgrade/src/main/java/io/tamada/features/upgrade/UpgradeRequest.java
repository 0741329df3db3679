package io.tamada.features.upgrade;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.OperationParameters;
import io.tamada.features.operations.model.PlanResult;
import java.util.function.Function;

/// The parameters of the operations `upgrade` and `upgrade-check`.
///
/// @param to the major version of PostgreSQL.
record UpgradeRequest(int to) {

    private static final int LOWEST = 14;
    private static final int HIGHEST = 999;

    static UpgradeRequest of(DurableOperation operation) {
        return OperationParameters.of(operation, UpgradeRequest.class);
    }

    /// Refuses the request, or plans its steps for the member that is the primary.
    PlanResult plan(ClusterView view, Function<String, PlanResult> planner) {
        String obstacle = UpgradeRules.obstacleToAnyMethod(view);
        Member primary = view.runningPrimary();
        if (to < LOWEST || to > HIGHEST) {
            return new PlanResult.InvalidParameters(
                    "to: found %d, expected a major version of PostgreSQL, %d or later"
                            .formatted(to, LOWEST));
        } else if (obstacle != null) {
            return new PlanResult.NotPossible(obstacle);
        }
        return primary == null
                ? new PlanResult.NotPossible("An upgrade needs a running primary. Run tamada why.")
                : planner.apply(primary.name().value());
    }
}
