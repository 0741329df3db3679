package io.tamada.core.loop;

import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// How long the loop sleeps between its turns. They follow each other by the clock, not by the end
/// of the last one; and neither a failing plan nor a rule that repeats itself may spin.
final class Pace {

    /// Between ticks whose plan has failed, or which repeat a rule that wants to go on at once.
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private static final Duration RETRY_PAUSE_LIMIT = Duration.ofSeconds(1);

    /// So many turns may follow each other at once when each has another rule; two rules that
    /// hand the turn to each other for ever must not spin either.
    private static final int HURRIED_LIMIT = 10;

    /// A stop or a promotion is usually over by then, and nobody is woken in the middle of it.
    private static final Duration NEWS_PAUSE = Duration.ofMillis(200);

    private @Nullable RuleId lastRule;
    private int hurriedTicks;
    private int hurriedInARow;

    /// @param failed whether a step of the plan could not be done.
    /// @param hasBegun whether the plan has begun an operation, which is news for the others: they
    ///     hear it in the next turn.
    /// @param renewalDue when the lease that we hold wants its next renewal; null when we hold
    ///     none.
    Duration sleep(
            Decision decision,
            boolean failed,
            boolean hasBegun,
            @Nullable Monotonic renewalDue,
            Monotonic began,
            Monotonic now) {
        Duration sleep = sleep(decision, failed, renewalDue, began, now);
        return hasBegun ? shorter(sleep, NEWS_PAUSE) : sleep;
    }

    private Duration sleep(
            Decision decision,
            boolean failed,
            @Nullable Monotonic renewalDue,
            Monotonic began,
            Monotonic now) {
        boolean hurried = failed || decision.nextTick().isZero();
        boolean repeats = failed || decision.rule() == lastRule;
        lastRule = decision.rule();
        hurriedInARow = hurried ? hurriedInARow + 1 : 0;
        hurriedTicks = hurried && (repeats || hurriedInARow > HURRIED_LIMIT) ? hurriedTicks + 1 : 0;
        if (hurriedTicks > 0) {
            return shorter(RETRY_PAUSE.multipliedBy(hurriedTicks), RETRY_PAUSE_LIMIT);
        }
        Duration left = decision.nextTick().minus(began.until(now));
        if (renewalDue != null) {
            // A turn that found the last renewal fresh did not renew: the next one comes in time
            // for a round of retries before the server would have to be stopped.
            Duration untilDue = now.until(renewalDue);
            left = shorter(left, untilDue.compareTo(RETRY_PAUSE) < 0 ? RETRY_PAUSE : untilDue);
        }
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
