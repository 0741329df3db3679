package io.tamada.core.decision;

import io.tamada.core.postgres.PostgresCommand;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Handles a switchover or restart that waits for transactions to end or for slots to be copied.
/// The wait can be long, so the leader continues to manage synchronous standbys, slots and its
/// keys.
final class PostponedStop {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /// The checkpoint is repeated so that the shutdown checkpoint stays short.
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);

    /// At least one cycle falls into this part of each interval.
    private static final Duration CHECKPOINT_WINDOW = Duration.ofSeconds(1);

    private PostponedStop() {}

    /// Returns the decision of a request that is still waiting. The caller must pass the result to
    /// [#during].
    ///
    /// @param since when work on the request began.
    static Decision waiting(
            Observation seen, Monotonic since, RuleId rule, String because, Action... steps) {
        List<Action> plan = new ArrayList<>(List.of(steps));
        long waited = since.until(seen.now()).toMillis();
        long interval = CHECKPOINT_INTERVAL.toMillis();
        if (waited >= interval && waited % interval < CHECKPOINT_WINDOW.toMillis()) {
            plan.add(Plans.instance(new PostgresCommand.Checkpoint()));
        }
        return new Decision(rule, because, plan, POLL_INTERVAL).asRoutine();
    }

    /// Returns whether a decision about a request replaces the leader's normal cycle.
    static boolean takesTheCycle(Decision requested) {
        return !requested.routine();
    }

    /// Returns the leader's normal cycle, followed by the steps of the waiting request if there is
    /// one.
    static Decision during(@Nullable Decision waiting, Decision usual) {
        if (waiting == null) {
            return usual;
        }
        Decision merged = usual.nextTickWithin(waiting.nextTick());
        for (Action step : waiting.plan()) {
            merged = merged.planning(step);
        }
        return usual.rule() == RuleId.LEADER_STEADY || usual.rule() == RuleId.PAUSED_LEADER
                ? merged.withRule(waiting.rule()).withBecause(waiting.because())
                : merged;
    }
}
