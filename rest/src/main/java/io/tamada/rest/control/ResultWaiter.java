package io.tamada.rest.control;

import io.tamada.core.port.TimeSource;
import io.tamada.platform.runtime.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// How the thread of a caller waits for what comes of a command.
final class ResultWaiter {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final TimeSource time;

    ResultWaiter(TimeSource time) {
        this.time = time;
    }

    record ResultWait(Deadline deadline) {

        /// Waits for a moment.
        ///
        /// @return false when the time is up, or the server ends.
        boolean pause() {
            if (deadline.hasPassed()) {
                return false;
            }
            try {
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL.toMillis());
                return true;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
    }

    ResultWait until(Duration timeout) {
        return new ResultWait(Deadline.after(timeout, time));
    }
}
