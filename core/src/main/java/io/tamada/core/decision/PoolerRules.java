package io.tamada.core.decision;

import io.tamada.core.cluster.StopOptions;
import io.tamada.core.order.PoolerPause;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The rules for the last step before a planned stop, in which pooled clients finish their
/// transactions and then wait.
///
/// An attempt to pause the poolers fails if a pooled transaction runs too long. The attempt is
/// repeated until the request's wait time has passed. The attempt at that deadline is the last one.
final class PoolerRules {

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private static final String WAITING = "waiting for long transactions of pooled clients to end";

    private PoolerRules() {}

    /// Returns the next step in pausing the poolers. Returns null once their result is final, or if
    /// pausing is not configured.
    ///
    /// @param since when work on the request began.
    /// @param preparing the rule that is reported between the attempts.
    static @Nullable Decision pause(
            Observation seen, Monotonic since, StopOptions options, RuleId preparing) {
        if (!seen.config().pooling().pauses()) {
            return null;
        }
        Monotonic deadline = since.plus(options.waitTime());
        PoolerPause answer = answer(seen, since);
        if (answer == null) {
            return new Decision(
                    RuleId.POOLERS_PAUSE,
                    "",
                    Plans.alive(seen, attempt(since, deadline, options)),
                    Plans.SOON);
        }
        if (answer.refusal() == null || answer.occasion().isAtOrAfter(deadline)) {
            return null;
        }
        Monotonic retry = answer.at().plus(RETRY_INTERVAL);
        Monotonic next = retry.isBefore(deadline) ? retry : deadline;
        return seen.now().isBefore(next)
                ? PostponedStop.waiting(seen, since, preparing, WAITING)
                : PostponedStop.waiting(
                        seen, since, preparing, WAITING, attempt(next, deadline, options));
    }

    private static Action attempt(Monotonic occasion, Monotonic deadline, StopOptions options) {
        return new Action.PausePoolers(
                occasion, options.abortTransactions() && occasion.isAtOrAfter(deadline));
    }

    /// Returns why the stop is refused, or null if it may proceed. The result is valid only after
    /// [#pause] has returned null.
    static @Nullable String refusal(Observation seen, Monotonic since, StopOptions options) {
        PoolerPause answer = answer(seen, since);
        return answer == null || options.abortTransactions() || !seen.config().pooling().pauses()
                ? null
                : answer.refusal();
    }

    private static @Nullable PoolerPause answer(Observation seen, Monotonic since) {
        PoolerPause last = seen.poolers();
        return last != null && last.occasion().isAtOrAfter(since) ? last : null;
    }
}
