package io.tamada.core.takeover;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What the heartbeats to the primary have shown.
///
/// @param answeredSentAt when the latest heartbeat that was answered had been sent.
/// @param overdueAt when the primary becomes suspect unless it answers another heartbeat.
/// @param slowest the longest recent response time.
/// @param slowestAt when that time was measured.
public record HeartbeatState(
        Monotonic answeredSentAt, Monotonic overdueAt, Duration slowest, Monotonic slowestAt) {

    /// The time between a response and the next heartbeat.
    public static final Duration INTERVAL = Duration.ofMillis(100);

    private static final Duration MIN_TIMEOUT = Duration.ofMillis(250);
    private static final Duration MAX_TIMEOUT = Duration.ofMillis(800);
    private static final Duration MEMORY = Duration.ofMinutes(10);

    /// Returns the state after a response. The timeout is twice the slowest recent response time.
    ///
    /// @param before null for the first response of this primary.
    public static HeartbeatState answered(
            @Nullable HeartbeatState before, Monotonic sentAt, Monotonic now) {
        Duration slowest = sentAt.until(now);
        Monotonic slowestAt = now;
        if (before != null
                && before.slowest.compareTo(slowest) > 0
                && now.isBefore(before.slowestAt.plus(MEMORY))) {
            slowest = before.slowest;
            slowestAt = before.slowestAt;
        }
        Duration doubled = slowest.plus(slowest);
        return new HeartbeatState(
                sentAt,
                now.plus(INTERVAL).plus(doubled.compareTo(MIN_TIMEOUT) > 0 ? doubled : MIN_TIMEOUT),
                slowest,
                slowestAt);
    }

    /// Whether a missing response means anything. It does not on a machine or a network that
    /// pauses.
    public boolean isRegular() {
        return slowest.plus(slowest).compareTo(MAX_TIMEOUT) <= 0;
    }
}
