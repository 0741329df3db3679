package io.tamada.platform.supervision;

import java.io.IOException;
import java.time.Duration;

/// A signal that is sent when its time is over, or when this process dies before that. A shell
/// keeps the time, so that it comes also while this process hangs.
public final class LaterSignal {

    /// `cat` reads a pipe from this process. A terminal's signals are meant for this process alone.
    private static final String SCRIPT =
            "trap '' INT HUP; timeout \"$1\" cat; for s in $2; do kill -s $s \"$3\"; done";

    private LaterSignal() {}

    /// @param signal its name without SIG, or several with blanks between them.
    /// @return what calls it off.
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
