package io.tamada.platform.supervision;

import java.io.IOException;
import java.time.Duration;

/// Sends a signal after a delay, or earlier if this process dies. A separate shell keeps the timer,
/// so that the signal is sent even while this process hangs.
public final class DelayedSignal {

    /// `cat` reads a pipe from this process, and so exits when this process dies. The shell ignores
    /// terminal signals, which are meant only for this process.
    private static final String SCRIPT =
            "trap '' INT HUP; timeout \"$1\" cat; for s in $2; do kill -s $s \"$3\"; done";

    private DelayedSignal() {}

    /// @param signal the name of the signal without `SIG`, or several names separated by spaces.
    /// @return an action that cancels the signal.
    public static Runnable arm(long pid, String signal, Duration after) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        "sh",
                        "-c",
                        SCRIPT,
                        "tamada-expiry",
                        Double.toString(after.toMillis() / 1000.0),
                        signal,
                        Long.toString(pid));
        SupervisedEnvironment.replace(builder.environment());
        return builder.start()::destroyForcibly;
    }
}
