package io.tamada.platform.os;

import org.jspecify.annotations.Nullable;

/// A kernel watchdog, as described in "The Linux Watchdog driver API". Opening the device starts a
/// countdown, and the machine is reset when the countdown expires.
public interface WatchdogDevice {

    /// Returns the reason why the device cannot be opened, as far as that is known without opening
    /// it, or null if there is none.
    @Nullable String whyUnusable();

    /// Opens the device, which starts the countdown with its current timeout.
    ///
    /// @return null on success, or else the reason for the failure.
    @Nullable String open();

    /// Returns whether the device supports the magic close, which stops the countdown if `V` is
    /// written before the device is closed. Without it, closing the device may lead to a reset.
    boolean isStoppable();

    /// Sets the timeout and restarts the countdown.
    ///
    /// @return the effective timeout in whole seconds, or -1 if it could not be set.
    int setTimeoutSeconds(int seconds);

    /// Restarts the countdown.
    ///
    /// @return whether the call succeeded.
    boolean keepAlive();

    /// Stops the countdown and closes the device.
    ///
    /// @return whether the call succeeded. If not, the device is still open and counting down.
    boolean stop();
}
