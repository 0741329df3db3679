package io.tamada.dcs.grpc;

import io.tamada.dcs.kv.KvResult;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks one call across the endpoints within its timeout. In the first round each endpoint gets a
/// short timeout, because there are others to try. Each further round doubles the timeout, because
/// etcd may only be slow.
final class EndpointRetry {

    /// The longest that one endpoint is waited for in the first round when there are others.
    private static final Duration MAX_FIRST_TRY = Duration.ofSeconds(1);

    /// The delay before the next round after all endpoints have failed.
    private static final Duration ROUND_DELAY = Duration.ofMillis(100);

    /// No request is sent with less time than this. The response could not arrive, and the endpoint
    /// would be blamed.
    private static final Duration MIN_TRY = Duration.ofMillis(10);

    /// No request is repeated with less time than this, and no endpoint gets a smaller share.
    private static final Duration MIN_LATER_TRY = Duration.ofMillis(100);

    /// Doubling stops here; the end of the timeout is nearer anyway.
    private static final int MAX_DOUBLINGS = 10;

    private final Endpoints endpoints;
    private final Deadline deadline;
    private final Duration firstTry;
    private final Set<Endpoint> asked = new HashSet<>();
    private int round;
    private boolean maybeApplied;

    private boolean hasFailed;

    EndpointRetry(Endpoints endpoints, Duration timeout) {
        this.endpoints = endpoints;
        endpoints.refresh();
        deadline = Deadline.after(timeout);
        firstTry = endpoints.count() == 1 ? timeout : firstTry(timeout);
    }

    private Duration firstTry(Duration timeout) {
        Duration share = timeout.dividedBy(endpoints.servers() + 1L);
        return Duration.ofNanos(
                Math.clamp(share.toNanos(), MIN_LATER_TRY.toNanos(), MAX_FIRST_TRY.toNanos()));
    }

    /// The next endpoint to ask, or null when there is no time for another.
    @Nullable Endpoint next() {
        boolean isFirst = round == 0 && asked.isEmpty();
        Duration least = isFirst ? MIN_TRY : MIN_LATER_TRY;
        if (leftNanos() < least.toNanos() || Thread.currentThread().isInterrupted()) {
            return null;
        }
        Endpoint endpoint = endpoints.next(asked);
        if (endpoint == null) {
            if (!pause()) {
                return null;
            }
            round++;
            asked.clear();
            endpoint = endpoints.next(asked);
        }
        if (endpoint != null) {
            asked.add(endpoint);
        }
        return endpoint;
    }

    /// How long the endpoint at hand is waited for.
    Duration timeout() {
        long nanos = firstTry.toNanos() << Math.min(round, MAX_DOUBLINGS);
        return Duration.ofNanos(Math.max(1, Math.min(nanos, leftNanos())));
    }

    /// Returns the remaining time of the call.
    Duration left() {
        return Duration.ofNanos(Math.max(1, leftNanos()));
    }

    private long leftNanos() {
        return deadline.remaining().toNanos();
    }

    private boolean pause() {
        if (leftNanos() < ROUND_DELAY.plus(MIN_LATER_TRY).toNanos()) {
            return false;
        }
        try {
            Thread.sleep(ROUND_DELAY);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// A request of this call may have had an effect, whatever the others did.
    void maybeApplied() {
        maybeApplied = true;
    }

    void failedAt(Endpoint endpoint, String reason) {
        endpoint.failedWith(reason);
        hasFailed = true;
    }

    <A> KvResult<A> exhausted() {
        String unasked =
                endpoints.count() == 0
                        ? "no endpoint is known"
                        : "no time was left to send the request";
        // Another call may have had an answer meanwhile.
        String faults = String.join("; ", endpoints.faults());
        String reason = hasFailed && !faults.isEmpty() ? faults : unasked;
        return maybeApplied
                ? new KvResult.Unknown<>(reason)
                : new KvResult.NotApplied<>(KvResult.NotAppliedCause.UNREACHABLE, reason);
    }
}
