package io.tamada.agent.fencing;

import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.lease.LeaseTiming;
import io.tamada.core.lease.WriteDeadline;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import io.tamada.platform.os.WatchdogDevice;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The last fencing layer: the kernel resets the machine if the lease is not renewed in time, as it
/// does under Patroni with the same settings.
///
/// The countdown restarts only after a confirmed renewal, and only if it then ends before the lease
/// expires. Only the HA loop's thread uses this class.
public final class LinuxWatchdog {

    private static final Logger LOG = LoggerFactory.getLogger(LinuxWatchdog.class);

    /// The value of `safety_margin` that means half the ttl, as in Patroni.
    private static final int HALF_THE_TTL = -1;

    /// Patroni's minimum ttl. Its default margin of 5 s assumes at least this value.
    private static final int PATRONI_LEAST_TTL_SECONDS = 20;

    private static final int UNSET = 0;

    private static final Duration FAILURE_COUNTS_FOR = Duration.ofMinutes(1);

    private final FencingMode mode;
    private final int marginSeconds;
    private final WatchdogDevice device;
    private final TimeSource time;

    private boolean open;

    /// The timeout that has been set on the device.
    private int timeoutSeconds = UNSET;

    private boolean stoppable;
    private @Nullable String missing;
    private @Nullable Monotonic missingSince;

    /// When arming last failed; null if the latest attempt succeeded.
    private @Nullable Monotonic failedAt;

    /// @param marginSeconds the time from the reset to the lease's expiry; -1 means half the ttl.
    public LinuxWatchdog(
            FencingMode mode, int marginSeconds, WatchdogDevice device, TimeSource time) {
        this.mode = mode;
        this.marginSeconds = marginSeconds;
        this.device = device;
        this.time = time;
    }

    FencingMode mode() {
        return mode;
    }

    /// Returns the state of this fencing layer.
    public Layer layer() {
        if (!open) {
            String unusable = device.whyUnusable();
            // An old failure expires, because an ineligible member never reopens the device.
            boolean isOld =
                    failedAt != null && time.now().isAtOrAfter(failedAt.plus(FAILURE_COUNTS_FOR));
            note(unusable != null ? unusable : failedAt == null || isOld ? null : missing);
        }
        LayerState state = open ? LayerState.ARMED : LayerState.READY;
        return new Layer(
                mode,
                missing == null ? state : LayerState.UNAVAILABLE,
                missing,
                missingSince,
                0,
                0);
    }

    /// Restarts the countdown after a confirmed renewal. The first call opens the device.
    ///
    /// @return null if the countdown is running and ends before the lease; otherwise the problem.
    public @Nullable String arm(WriteDeadline.Term term) {
        note(count(term));
        failedAt = missing == null ? null : time.now();
        return missing;
    }

    private @Nullable String count(WriteDeadline.Term term) {
        int wanted = timeoutSeconds(term.timing());
        if (wanted < term.timing().loopWait().toSeconds() || wanted < 1) {
            return ("safety_margin leaves a watchdog timeout of %d s, which is less than"
                            + " loop_wait")
                    .formatted(wanted);
        }
        if (time.now().plus(Duration.ofSeconds(wanted)).isAtOrAfter(term.mayWriteUntil())) {
            // The renewal is older than the margin. A countdown that is running ends early enough.
            return timeoutSeconds == UNSET
                    ? "the last lease renewal was confirmed too late to arm the watchdog"
                    : null;
        }
        if (timeoutSeconds != wanted) {
            return begin(wanted);
        }
        return device.keepAlive() ? null : "the device does not accept the keepalive";
    }

    private @Nullable String begin(int wanted) {
        if (!open) {
            String failure = device.open();
            if (failure != null) {
                return failure;
            }
            open = true;
            stoppable = device.isStoppable();
            if (!stoppable) {
                warn();
            }
        }
        int actual = device.setTimeoutSeconds(wanted);
        if (actual < 0 || actual > wanted) {
            timeoutSeconds = UNSET;
            disarm();
            return "the device's timeout cannot be set to %d s".formatted(wanted);
        }
        timeoutSeconds = wanted;
        LOG.info(
                "watchdog: armed; it resets this machine {} s after the last confirmed lease"
                        + " renewal",
                actual);
        return null;
    }

    private int timeoutSeconds(LeaseTiming timing) {
        int seconds = (int) timing.ttl().toSeconds();
        int half = seconds / 2;
        if (marginSeconds == HALF_THE_TTL) {
            return half;
        }
        int left = seconds - marginSeconds;
        // With a ttl below Patroni's minimum, the machine is reset no earlier than the guard would
        // have stopped the server, because an etcd election takes longer than half of such a ttl.
        Duration late = timing.ttl().plus(timing.loopWait()).plus(timing.retryTimeout());
        return seconds < PATRONI_LEAST_TTL_SECONDS
                ? Math.max(left, (int) ((late.toSeconds() + 1) / 2))
                : left;
    }

    private static void warn() {
        LOG.warn(
                "watchdog: this device cannot be disarmed, so it resets the machine if the"
                        + " agent exits");
    }

    /// Disarms the watchdog when the server cannot accept writes or the operator controls it. If
    /// the device cannot be stopped, the caller must repeat this call before each timeout.
    ///
    /// @return whether a reset is prevented for now.
    public boolean disarm() {
        if (!open) {
            return true;
        }
        if (stoppable && device.stop()) {
            open = false;
            timeoutSeconds = UNSET;
            return true;
        }
        if (stoppable) {
            // The device reported that it can be stopped, but stopping it failed.
            stoppable = false;
            warn();
        }
        // From now on, the countdown is unrelated to the lease.
        timeoutSeconds = UNSET;
        return device.keepAlive();
    }

    private void note(@Nullable String failure) {
        if (failure == null) {
            missingSince = null;
        } else if (missingSince == null) {
            missingSince = time.now();
            LOG.atLevel(mode == FencingMode.REQUIRED ? Level.WARN : Level.INFO)
                    .log("watchdog: {}", failure);
        }
        missing = failure;
    }
}
