package io.tamada.dcs;

import io.tamada.core.port.TimeSource;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;

/// The time that one call of the store may take, over all the requests it makes.
record TimeBudget(Deadline deadline) {

    /// Below this no request is sent any more: its answer could not come in time.
    private static final Duration MINIMUM = Duration.ofMillis(1);

    static TimeBudget of(TimeSource clock, Duration timeout) {
        return new TimeBudget(Deadline.after(timeout, clock));
    }

    Duration left() {
        Duration left = deadline.remaining();
        return left.compareTo(MINIMUM) < 0 ? MINIMUM : left;
    }
}
