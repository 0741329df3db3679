package io.tamada.core.lease;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The one place that holds `mayWriteUntil`. The loop writes it; the loop, the fencing thread and
/// `/primary` read it and nothing else. Safe for use by many threads without a lock.
public final class WriteDeadline {

    /// `timing` travels with the instant, so that a reader never mixes an old one with a new one.
    ///
    /// @param unlimited whether the leader lock is pinned. The instant is then decades away.
    public record Term(Monotonic mayWriteUntil, LeaseTiming timing, boolean unlimited) {

        public Term(Monotonic mayWriteUntil, LeaseTiming timing) {
            this(mayWriteUntil, timing, false);
        }
    }

    private static final Duration NEVER = Duration.ofDays(50 * 365);

    private final AtomicReference<@Nullable Term> term = new AtomicReference<>();

    private final Runnable onChange;

    /// @param onChange must not wait.
    public WriteDeadline(Runnable onChange) {
        this.onChange = onChange;
    }

    public WriteDeadline() {
        this(() -> {});
    }

    /// Moves the deadline forward. An answer that arrives late proves less than what is known
    /// already, so it changes nothing; only {@link #limit} moves a deadline back.
    public void extend(Monotonic mayWriteUntil, LeaseTiming timing) {
        term.updateAndGet(old ->
                old != null && mayWriteUntil.isBefore(old.mayWriteUntil())
                        ? new Term(old.mayWriteUntil(), timing, old.unlimited())
                        : new Term(mayWriteUntil, timing));
        onChange.run();
    }

    /// Removes the deadline, because the leader lock cannot expire.
    public void lift(Monotonic now, LeaseTiming timing) {
        term.set(new Term(now.plus(NEVER), timing, true));
        onChange.run();
    }

    public boolean isUnlimited() {
        Term held = term.get();
        return held != null && held.unlimited();
    }

    /// Moves the deadline back, before the leader key is moved to a lease that runs out sooner:
    /// what the old lease has proven says nothing of the new one, and the move may be applied
    /// without an answer.
    public void limit(Monotonic mayWriteUntil, LeaseTiming timing) {
        term.updateAndGet(old ->
                old != null && (old.unlimited() || mayWriteUntil.isBefore(old.mayWriteUntil()))
                        ? new Term(mayWriteUntil, timing)
                        : old);
        onChange.run();
    }

    /// Leadership is lost or was given up: nothing may be written from now on.
    public void revoke() {
        term.set(null);
        onChange.run();
    }

    /// The current deadline, or null when this agent is not the leader.
    public @Nullable Term current() {
        return term.get();
    }

    /// Whether a write acknowledged at `now` is still covered by the lease.
    public boolean covers(Monotonic now) {
        Term held = term.get();
        return held != null && now.isBefore(held.mayWriteUntil());
    }
}
