package io.tamada.core.decision;

import io.tamada.core.order.PoolerPause;
import io.tamada.core.time.Monotonic;
import org.jspecify.annotations.Nullable;

/// The last step before a planned stop: pooled clients end their transactions, and wait.
final class PoolerRules {

    private PoolerRules() {}

    /// Null once the poolers have answered, and where none are paused.
    static @Nullable Decision pause(Observation seen, Monotonic occasion) {
        return !seen.config().pooling().pauses() || answer(seen, occasion) != null
                ? null
                : new Decision(
                        RuleId.POOLERS_PAUSE,
                        "",
                        Plans.alive(seen, new Action.PausePoolers(occasion)),
                        Plans.SOON);
    }

    /// Null when nothing speaks against the stop.
    static @Nullable String refusal(Observation seen, Monotonic occasion) {
        PoolerPause answer = answer(seen, occasion);
        return answer == null ? null : answer.refusal();
    }

    private static @Nullable PoolerPause answer(Observation seen, Monotonic occasion) {
        PoolerPause last = seen.poolers();
        return last != null && last.occasion().equals(occasion) ? last : null;
    }
}
