package io.tamada.core.fencing;

import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of the agent's fencing thread between two checks. It is immutable: a check returns the
/// verdict and the next state.
///
/// A primary under a lease is told to quit at `quitBy` and killed from `killBy` on. A primary
/// without one gets a short grace, in which the loop may take the lease back or stop it in order;
/// right after the agent's start, when an adopted primary's lease may be good still, a longer one.
///
/// @param graceAtStart how long an adopted primary may run before its lease is proven.
/// @param withoutLeaseSince since when a primary without a lease has been seen; null while there is
///     none.
/// @param lastTerm the lease that was seen last; null when none was since the start or a pause.
/// @param quitSent whether SIGQUIT was sent already; once is enough, SIGKILL is repeated.
public record FencingWatch(
        Duration graceAtStart,
        @Nullable Monotonic withoutLeaseSince,
        WriteDeadline.@Nullable Term lastTerm,
        boolean quitSent) {

    private static final Duration GRACE_WITHOUT_LEASE = Duration.ofMillis(500);
    private static final Duration FROM_QUIT_TO_KILL = Duration.ofSeconds(1);

    /// What to do now.
    public enum FencingAction {
        LET_RUN,
        QUIT,
        KILL
    }

    public record FencingCheck(FencingAction action, FencingWatch next) {}

    public static FencingWatch atStart(Duration graceAtStart) {
        return new FencingWatch(graceAtStart, null, null, false);
    }

    /// In maintenance nothing is fenced, and afterwards the grace period starts again.
    public FencingWatch paused() {
        return atStart(graceAtStart);
    }

    /// The server cannot accept writes.
    public FencingWatch noPrimary() {
        return new FencingWatch(graceAtStart, null, lastTerm, false);
    }

    /// The server might accept writes.
    ///
    /// @param term the lease that is believed in now; null when there is none.
    public FencingCheck primary(Monotonic now, WriteDeadline.@Nullable Term term) {
        if (term != null) {
            return concluded(fence(now, term), null, term);
        }
        if (lastTerm != null && fence(now, lastTerm) != FencingAction.LET_RUN) {
            // The loop has seen the loss first, after a pause that outlasted the lease.
            return concluded(fence(now, lastTerm), withoutLeaseSince, lastTerm);
        }
        Monotonic since = withoutLeaseSince == null ? now : withoutLeaseSince;
        Monotonic quitBy = since.plus(lastTerm == null ? graceAtStart : GRACE_WITHOUT_LEASE);
        FencingAction verdict = FencingAction.LET_RUN;
        if (now.isAtOrAfter(quitBy.plus(FROM_QUIT_TO_KILL))) {
            verdict = FencingAction.KILL;
        } else if (now.isAtOrAfter(quitBy)) {
            verdict = FencingAction.QUIT;
        }
        return concluded(verdict, since, lastTerm);
    }

    private static FencingAction fence(Monotonic now, WriteDeadline.Term term) {
        Monotonic end = term.mayWriteUntil();
        if (now.isAtOrAfter(term.timing().killBy(end))) {
            return FencingAction.KILL;
        }
        return now.isAtOrAfter(term.timing().quitBy(end))
                ? FencingAction.QUIT
                : FencingAction.LET_RUN;
    }

    private FencingCheck concluded(
            FencingAction verdict, @Nullable Monotonic since, WriteDeadline.@Nullable Term term) {
        boolean again = verdict == FencingAction.QUIT && quitSent;
        return new FencingCheck(
                again ? FencingAction.LET_RUN : verdict,
                new FencingWatch(graceAtStart, since, term, verdict == FencingAction.QUIT));
    }
}
