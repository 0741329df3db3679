package io.tamada.core.fencing;

import io.tamada.core.time.Monotonic;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The state of the fencing layers outside the agent's process.
///
/// @param guard the process that stops the server at the deadline, even if the agent has failed.
/// @param watchdog the kernel's watchdog, which resets the machine.
public record FencingStatus(Layer guard, Layer watchdog) {

    /// Whether a fencing layer is used. The values are those of Patroni's watchdog setting.
    public enum FencingMode {
        OFF,
        /// The layer is used if it is available. Its absence is reported and tolerated.
        AUTOMATIC,
        /// A member without this layer may not be the leader.
        REQUIRED
    }

    public enum LayerState {
        OFF,
        /// The layer is available and disarmed.
        READY,
        /// The layer is available and has a deadline.
        ARMED,
        /// The deadline has passed, so no process of the server may keep running.
        FIRED,
        /// The layer is configured but not available.
        UNAVAILABLE
    }

    /// The state of one fencing layer.
    ///
    /// @param reason why the layer is unavailable; null if it is available.
    /// @param missingSince when the layer became unavailable; null if it is available.
    /// @param kills how many processes the layer has killed.
    /// @param repairs how often the layer had to be restarted.
    public record Layer(
            FencingMode mode,
            LayerState state,
            @Nullable String reason,
            @Nullable Monotonic missingSince,
            long kills,
            long repairs) {

        public static final Layer OFF =
                new Layer(FencingMode.OFF, LayerState.OFF, null, null, 0, 0);

        public static Layer unavailable(FencingMode mode, String reason, Monotonic since) {
            return new Layer(mode, LayerState.UNAVAILABLE, reason, since, 0, 0);
        }

        boolean isNeededAndMissing() {
            return mode == FencingMode.REQUIRED && state == LayerState.UNAVAILABLE;
        }
    }

    public static final FencingStatus OFF = new FencingStatus(Layer.OFF, Layer.OFF);

    /// Returns why the state of fencing makes this member ineligible, or null if it does not.
    public @Nullable String whyMayNotLead() {
        if (guard.isNeededAndMissing()) {
            return "the guard is required but unavailable: " + guard.reason();
        }
        if (watchdog.isNeededAndMissing()) {
            return "the watchdog is required but unavailable: " + watchdog.reason();
        }
        return null;
    }

    /// Returns whether a required layer has been unavailable for so long that it is not expected to
    /// recover.
    public boolean isPermanentlyMissing(Monotonic now, Duration timeout) {
        return isMissingFor(guard, now, timeout) || isMissingFor(watchdog, now, timeout);
    }

    private static boolean isMissingFor(Layer layer, Monotonic now, Duration timeout) {
        Monotonic since = layer.missingSince();
        return layer.isNeededAndMissing() && since != null && now.isAtOrAfter(since.plus(timeout));
    }
}
