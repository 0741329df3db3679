package io.tamada.core.decision;

import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.postgres.StopMode;
import io.tamada.core.region.RegionFacts;
import java.util.ArrayList;
import java.util.List;

/// Keeps a region from accepting writes while the other region may have replaced it. The rules
/// examine the plan, so they cover every way in which a server becomes a primary.
final class RegionHoldRules {

    private RegionHoldRules() {}

    static Decision applyTo(Observation seen, Decision decision) {
        if (!seen.config().hasOtherRegion() || seen.config().standbyCluster()) {
            return decision;
        }
        if (seen.region() instanceof RegionFacts.Replaced
                && seen.postgres().mayBePrimary()
                && decision.plan().stream().noneMatch(RegionHoldRules::stops)) {
            List<Action> plan = new ArrayList<>();
            plan.add(Plans.instance(new PostgresCommand.Stop(StopMode.FAST)));
            if (seen.view() != null) {
                plan.addAll(Plans.alive(seen));
            }
            return new Decision(RuleId.REGION_REPLACED, "", plan, Plans.SOON);
        }
        String because = seen.region().whyNoPrimary(seen.now());
        return because != null && decision.plan().stream().anyMatch(RegionHoldRules::makesPrimary)
                ? new Decision(RuleId.REGION_ASKS_FIRST, because, Plans.alive(seen), Plans.SOON)
                : decision;
    }

    private static boolean stops(Action action) {
        return action instanceof Action.Instance(PostgresCommand.Stop _);
    }

    private static boolean makesPrimary(Action action) {
        return action instanceof Action.Instance(PostgresCommand command)
                && (command instanceof PostgresCommand.StartAsPrimary
                        || command instanceof PostgresCommand.Promote);
    }
}
