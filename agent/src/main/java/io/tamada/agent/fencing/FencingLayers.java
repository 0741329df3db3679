package io.tamada.agent.fencing;

import io.tamada.agent.guard.Guard;
import io.tamada.core.fencing.FencingStatus;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.Fencing;
import org.jspecify.annotations.Nullable;

/// Combines the fencing layers outside the JVM: the guard and the kernel watchdog.
public final class FencingLayers implements Fencing {

    private final @Nullable Guard guard;
    private final @Nullable LinuxWatchdog watchdog;

    /// @param guard null if the guard is turned off.
    /// @param watchdog null if the watchdog is turned off.
    public FencingLayers(@Nullable Guard guard, @Nullable LinuxWatchdog watchdog) {
        this.guard = guard;
        this.watchdog = watchdog;
    }

    @Override
    public FencingStatus observe() {
        return new FencingStatus(
                guard == null ? Layer.OFF : guard.layer(),
                watchdog == null ? Layer.OFF : watchdog.layer());
    }

    @Override
    public Armed arm(WriteDeadline.Term term) {
        Armed ofGuard = guard == null ? new Armed.Confirmed() : arm(guard, term);
        if (term.unlimited()) {
            // A watchdog cannot count that long, and would reset the machine if the agent failed.
            stayDisarmed();
            return ofGuard;
        }
        Armed ofWatchdog =
                watchdog == null
                        ? new Armed.Confirmed()
                        : armed("watchdog", watchdog.arm(term), watchdog.mode());
        // The watchdog is armed even if the guard is unavailable. Few machines have a usable
        // watchdog, so a missing optional one is not reported while the guard is armed.
        boolean guarded = guard != null && ofGuard instanceof Armed.Confirmed;
        boolean guardDecides =
                ofGuard instanceof Armed.Refused
                        || ofWatchdog instanceof Armed.Confirmed
                        || (guarded && ofWatchdog instanceof Armed.Incomplete);
        return guardDecides ? ofGuard : ofWatchdog;
    }

    private static Armed arm(Guard guard, WriteDeadline.Term term) {
        var until = term.mayWriteUntil();
        return armed(
                "guard",
                guard.arm(term.timing().quitBy(until), term.timing().killBy(until)),
                guard.layer().mode());
    }

    private static Armed armed(String layer, @Nullable String missing, FencingMode mode) {
        if (missing == null) {
            return new Armed.Confirmed();
        }
        String reason = layer + ": " + missing;
        return mode == FencingMode.REQUIRED
                ? new Armed.Refused(reason)
                : new Armed.Incomplete(reason);
    }

    @Override
    public boolean disarm() {
        boolean quiet = watchdog == null || watchdog.disarm();
        if (guard == null) {
            return quiet;
        }
        String unknown = guard.disarm();
        // An unavailable guard receives the request when it has been restarted.
        return quiet && (unknown == null || guard.layer().state() == LayerState.UNAVAILABLE);
    }

    @Override
    public void stayDisarmed() {
        if (watchdog != null) {
            boolean _ = watchdog.disarm();
        }
    }
}
