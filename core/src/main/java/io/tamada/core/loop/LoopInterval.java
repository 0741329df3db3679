package io.tamada.core.loop;

import io.tamada.core.decision.Decision;
import io.tamada.core.decision.RuleId;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Computes how long the HA loop sleeps between cycles. The interval is measured from the start of
/// a cycle, not from its end. Neither a failing plan nor a repeating rule may cause a busy loop.
final class LoopInterval {

    /// The back-off step after a cycle whose plan failed, or that repeated a rule that asks for an
    /// immediate next cycle.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(1);

    /// This many cycles may follow each other without a delay if each has a different rule than the
    /// one before. The limit keeps two rules that alternate forever from causing a busy loop.
    private static final int HURRIED_LIMIT = 10;

    /// The longest sleep after an operation has begun. A stop or a promotion is usually complete by
    /// then, so the other members are not woken in the middle of it.
    private static final Duration TASK_START_DELAY = Duration.ofMillis(200);

    private @Nullable RuleId lastRule;
    private int hurriedTicks;
    private int hurriedInARow;

    /// Returns the time to sleep after a cycle.
    ///
    /// @param failed whether a step of the plan failed.
    /// @param hasBegun whether the plan started an operation. The next cycle publishes that to the
    ///     other members.
    /// @param renewalDue when the lease is due for renewal; null if this member holds none.
    Duration sleep(
            Decision decision,
            boolean failed,
            boolean hasBegun,
            @Nullable Monotonic renewalDue,
            Monotonic began,
            Monotonic now) {
        Duration sleep = sleep(decision, failed, renewalDue, began, now);
        return hasBegun ? shorter(sleep, TASK_START_DELAY) : sleep;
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
            return shorter(RETRY_DELAY.multipliedBy(hurriedTicks), MAX_RETRY_DELAY);
        }
        Duration left = decision.nextTick().minus(began.until(now));
        if (renewalDue != null) {
            // A cycle skips the renewal if the last one is recent. The next cycle must come early
            // enough for a full round of retries before the server would have to be stopped.
            Duration untilDue = now.until(renewalDue);
            left = shorter(left, untilDue.compareTo(RETRY_DELAY) < 0 ? RETRY_DELAY : untilDue);
        }
        return left.isNegative() ? Duration.ZERO : left;
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) <= 0 ? a : b;
    }
}
