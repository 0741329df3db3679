package io.tamada.features.regions.change;

import io.tamada.core.cluster.ClusterConfig;
import io.tamada.core.cluster.ClusterView;
import io.tamada.features.api.link.RegionLink;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.model.PlanResult;
import io.tamada.features.operations.model.StepCheck;
import io.tamada.features.operations.model.StepDefinition;
import io.tamada.features.operations.model.StepMove;
import io.tamada.features.regions.link.LeaderServer;
import io.tamada.features.regions.link.LocalRegion;
import io.tamada.features.regions.link.RegionState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What the operations of a region have in common.
final class RegionSteps {

    /// The note with the term in which the operation has begun.
    static final String TERM = "term";

    private RegionSteps() {}

    /// Returns a step that runs on the leader, because it queries that member's server.
    static StepDefinition onLeader(LocalRegion region, StepMove.MoveRule rule) {
        return whileLinked(region, rule).runsIf((_, _) -> region.leads());
    }

    /// Returns a step that ends the operation if the link is removed, because no step could finish
    /// then.
    static StepDefinition whileLinked(LocalRegion region, StepMove.MoveRule rule) {
        return StepDefinition.ofRule(operation ->
                region.config().link() == null
                        ? StepMove.of(
                                StepCheck.abandon(
                                        "The link has been removed. Run tamada cluster region in the other region."))
                        : rule.decide(operation));
    }

    static int term(DurableOperation operation) {
        return Integer.parseInt(Objects.requireNonNull(operation.notes().get(TERM)));
    }

    /// Returns why this region cannot become the primary one, or null if it can.
    static @Nullable PlanResult refusal(ClusterView view) {
        ClusterConfig config = view.config();
        RegionLink link = RegionLink.of(config);
        if (config == null || link == null) {
            return new PlanResult.NotPossible(
                    "The cluster is not linked with another region. See tamada cluster region add.");
        } else if (!config.standbyCluster()) {
            return new PlanResult.NotPossible(
                    "This is the primary region. To make %s the primary region, run the command there."
                            .formatted(link.other()));
        } else if (config.pause()) {
            return new PlanResult.NotPossible(
                    "The cluster is paused. Run tamada cluster resume first.");
        }
        return view.leader() == null
                ? new PlanResult.NotPossible("This region has no leader. Run tamada why.")
                : null;
    }

    /// Waits for the server of a region whose configuration has been promoted.
    static StepMove promoted(RegionState own) {
        LeaderServer primary = own.primary();
        return primary == null
                ? StepMove.waiting("Waiting for the leader to leave recovery.")
                : StepMove.done("%s accepts writes.".formatted(primary.member()));
    }
}
