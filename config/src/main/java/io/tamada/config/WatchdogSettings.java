package io.tamada.config;

import io.tamada.core.fencing.FencingStatus.FencingMode;

/// The section `watchdog`, which configures the kernel watchdog.
///
/// @param safetyMarginSeconds the time from the watchdog's reset to the lease's expiry; -1 means
///     half the ttl.
public record WatchdogSettings(
        FencingMode mode, Driver driver, String device, int safetyMarginSeconds) {

    /// The kind of file that `device` names.
    public enum Driver {
        /// A kernel watchdog device.
        DEFAULT,
        /// A named pipe, for testing.
        TESTING
    }
}
