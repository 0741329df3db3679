package io.tamada.platform.runtime;

import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;

/// The end of a wait, on a monotonic clock.
///
/// A lease or a fencing deadline does not belong here. It must also run while the machine is
/// suspended, and is computed in `core`.
public record Deadline(TimeSource clock, Monotonic end) {

    /// The clock of a deadline for which none is given.
    public static final TimeSource PROCESS_CLOCK = () -> new Monotonic(System.nanoTime());

    /// Stands for a wait that has not been started.
    public static final Deadline PASSED = after(Duration.ZERO);

    public static Deadline after(Duration timeout) {
        return after(timeout, PROCESS_CLOCK);
    }

    public static Deadline after(Duration timeout, TimeSource clock) {
        return new Deadline(clock, clock.now().plus(timeout));
    }

    public boolean hasPassed() {
        return clock.now().isAtOrAfter(end);
    }

    /// The result is negative once the deadline has passed.
    public Duration remaining() {
        return clock.now().until(end);
    }

    /// Both deadlines must have the same clock.
    public boolean isBefore(Deadline other) {
        return end.isBefore(other.end);
    }
}
