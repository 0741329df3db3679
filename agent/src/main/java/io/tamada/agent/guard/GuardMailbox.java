package io.tamada.agent.guard;

import io.tamada.agent.guard.GuardFrames.GuardCommand;
import io.tamada.agent.guard.GuardFrames.GuardResponse;
import io.tamada.core.fencing.FencingStatus.FencingMode;
import io.tamada.core.fencing.FencingStatus.Layer;
import io.tamada.core.fencing.FencingStatus.LayerState;
import io.tamada.core.port.TimeSource;
import io.tamada.core.time.Monotonic;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Passes requests from the HA loop's thread to the thread that communicates with the guard, and
/// passes the guard's responses back. The lock is held only for a few assignments.
final class GuardMailbox {

    /// A request for the guard. A newer request replaces an older one.
    record GuardRequest(long number, GuardCommand command, long quitAt, long killAt) {}

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final FencingMode mode;
    private final TimeSource time;

    private @Nullable GuardRequest wanted;
    private long confirmed;
    private @Nullable GuardResponse last;
    private @Nullable String missing = "the guard process is starting";
    private boolean givenUp;
    private @Nullable Monotonic missingSince;
    private long repairs;

    GuardMailbox(FencingMode mode, TimeSource time) {
        this.mode = mode;
        this.time = time;
        this.missingSince = time.now();
    }

    /// Submits a request and returns its number.
    long post(GuardCommand command, long quitAt, long killAt) {
        lock.lock();
        try {
            GuardRequest request =
                    new GuardRequest(
                            wanted == null ? 1 : wanted.number + 1, command, quitAt, killAt);
            wanted = request;
            return request.number;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until a request is confirmed. It does not wait while no guard can be started.
    ///
    /// @return null if the request was confirmed; otherwise the reason.
    @Nullable String await(long number, Duration timeout) {
        lock.lock();
        try {
            long left = timeout.toNanos();
            while (confirmed < number && !givenUp && left > 0) {
                left = changed.awaitNanos(left);
            }
            if (confirmed >= number) {
                return null;
            }
            return missing == null
                    ? "the guard process did not confirm the request within "
                            + timeout.toMillis()
                            + " ms"
                    : missing;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "interrupted";
        } finally {
            lock.unlock();
        }
    }

    Layer layer() {
        lock.lock();
        try {
            GuardResponse response = last;
            long kills = response == null ? 0 : response.kills();
            LayerState state =
                    missing != null || response == null
                            ? LayerState.UNAVAILABLE
                            : switch (response.state()) {
                                case DISARMED -> LayerState.READY;
                                case ARMED -> LayerState.ARMED;
                                case FIRED -> LayerState.FIRED;
                            };
            return new Layer(mode, state, missing, missingSince, kills, repairs);
        } finally {
            lock.unlock();
        }
    }

    /// Returns the newest request if the guard has not confirmed it yet.
    @Nullable GuardRequest open() {
        lock.lock();
        try {
            return wanted != null && wanted.number > confirmed ? wanted : null;
        } finally {
            lock.unlock();
        }
    }

    /// Records that a guard is connected. The newest request is sent again, because the guard may
    /// be a new process.
    void present(GuardResponse first, boolean repaired) {
        lock.lock();
        try {
            confirmed = 0;
            missing = null;
            missingSince = null;
            givenUp = false;
            last = first;
            repairs += repaired ? 1 : 0;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// @param number the number of the request that the response confirms, or zero.
    void answered(GuardResponse response, long number) {
        lock.lock();
        try {
            last = response;
            confirmed = Math.max(confirmed, number);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// @param isFinal true if callers should not wait for a guard at present.
    void absent(String reason, boolean isFinal) {
        lock.lock();
        try {
            missing = reason;
            givenUp = isFinal;
            if (missingSince == null) {
                missingSince = time.now();
            }
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
