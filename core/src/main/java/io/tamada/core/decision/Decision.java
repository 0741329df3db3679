package io.tamada.core.decision;

import io.soabase.recordbuilder.core.RecordBuilder;
import io.tamada.core.member.RejoinNote;
import io.tamada.core.member.RejoinStep;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of one HA loop cycle: the rule that matched, the steps to run, the longest time until
/// the next cycle, and the facts to remember.
///
/// @param because the facts that made the rule match, as text for operators; empty if the rule's
///     own message is sufficient.
/// @param routine whether the server keeps running unchanged, in which case its slots are also
///     maintained.
@RecordBuilder
public record Decision(
        RuleId rule,
        String because,
        List<Action> plan,
        Duration nextTick,
        List<MemoryUpdate> remember,
        boolean routine)
        implements DecisionBuilder.With {

    public Decision {
        plan = List.copyOf(plan);
        remember = List.copyOf(remember);
    }

    public Decision(RuleId rule, String because, List<Action> plan, Duration nextTick) {
        this(rule, because, plan, nextTick, List.of(), false);
    }

    Decision asRoutine() {
        return withRoutine(true);
    }

    Decision remembering(MemoryUpdate more) {
        List<MemoryUpdate> all = new ArrayList<>(remember);
        all.add(more);
        return withRemember(all);
    }

    /// Returns this decision with a note that the member has reached the given rejoin stage. A null
    /// `step` adds no note.
    Decision rejoining(Observation seen, @Nullable RejoinStep step) {
        return step == null
                ? this
                : remembering(
                        new MemoryUpdate.Rejoin(
                                new RejoinNote(step, RejoinTracker.attempt(seen), because)));
    }

    Decision planning(Action last) {
        List<Action> longer = new ArrayList<>(plan);
        longer.add(last);
        return withPlan(longer);
    }

    Decision nextTickWithin(Duration limit) {
        return withNextTick(Plans.shorter(nextTick, limit));
    }
}
