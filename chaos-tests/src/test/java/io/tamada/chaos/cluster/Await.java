package io.tamada.chaos.cluster;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// Waiting for what no event tells: looks again and again until a deadline.
public final class Await {

    /// A longer interval saves processor time in long runs that do not measure with this class.
    private static final Duration POLL_INTERVAL =
            Duration.ofMillis(Long.getLong("tamada.poll.millis", 20));

    private static final Duration MAX_POLL_INTERVAL = Duration.ofMillis(500);

    private Await() {}

    /// What one look has found: the value looked for, or why it is not there yet.
    public sealed interface Seen<T> {
        record Yes<T>(T value) implements Seen<T> {}

        record NotYet<T>(String because) implements Seen<T> {}
    }

    /// @param what reads after "waited for".
    /// @throws AssertionError at the deadline, with what the last look has found.
    public static <T> T value(String what, Duration timeout, Supplier<Seen<T>> look) {
        return poll(what, timeout, look, UnaryOperator.identity());
    }

    /// @param explain is called only at the deadline, because it may start a program.
    private static <T> T poll(
            String what, Duration timeout, Supplier<Seen<T>> look, UnaryOperator<String> explain) {
        long started = System.nanoTime();
        while (true) {
            long lookStarted = System.nanoTime();
            Seen<T> seen = look.get();
            if (seen instanceof Seen.Yes<T>(T value)) {
                return value;
            }
            if (System.nanoTime() - started > timeout.toNanos()) {
                String because = seen instanceof Seen.NotYet<T>(String text) ? text : "";
                throw new AssertionError(
                        "waited %.1f s for %s; the last look found: %s"
                                .formatted(
                                        timeout.toMillis() / 1000.0, what, explain.apply(because)));
            }
            long now = System.nanoTime();
            pause(pollInterval(now - started, now - lookStarted));
        }
    }

    /// Polling takes processor time from the servers that a test waits for. The interval therefore
    /// grows with the time waited, unless the check is cheap or the run measures with this class.
    private static Duration pollInterval(long waitedNanos, long checkNanos) {
        if (Boolean.getBoolean("tamada.bench") || Boolean.getBoolean("tamada.faults")) {
            return POLL_INTERVAL;
        }
        long grown =
                Math.min(Math.min(waitedNanos / 10, checkNanos * 10), MAX_POLL_INTERVAL.toNanos());
        return Duration.ofNanos(Math.max(POLL_INTERVAL.toNanos(), grown));
    }

    /// @return how long it took.
    public static Duration until(
            String what, Duration timeout, BooleanSupplier holds, Supplier<String> found) {
        long started = System.nanoTime();
        var _ =
                poll(
                        what,
                        timeout,
                        () -> holds.getAsBoolean() ? new Seen.Yes<>(true) : new Seen.NotYet<>(""),
                        _ -> found.get());
        return Duration.ofNanos(System.nanoTime() - started);
    }

    /// For faults that last a while; not for waiting until something has happened.
    public static void pause(Duration length) {
        try {
            Thread.sleep(length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting", e);
        }
    }
}
