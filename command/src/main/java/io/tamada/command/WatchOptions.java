package io.tamada.command;

import io.tamada.platform.os.StandardOutput;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of a command that repeats its output periodically.
public final class WatchOptions {

    private static final double DEFAULT_INTERVAL = 2;
    private static final String CLEAR = "\u001b[2J\u001b[1;1H";

    @Option(
            names = {"-W"},
            description = "Repeat the output every 2 seconds.")
    private boolean usual;

    @Option(
            names = {"-w", "--watch"},
            paramLabel = "TIME",
            converter = TimeOption.class,
            description =
                    "Repeat the output at this interval, such as 5s or 1min. Default: print once.")
    private @Nullable Duration interval;

    private double pause() {
        return interval != null ? interval.toMillis() / 1000.0 : usual ? DEFAULT_INTERVAL : 0;
    }

    /// Returns the sequence that clears the screen before each repetition, or an empty string if
    /// the output is not repeated on a terminal.
    public String clear() {
        return pause() > 0 && Prompter.isTerminal() ? CLEAR : "";
    }

    /// Waits for the next repetition.
    ///
    /// @return whether the command should print again.
    public boolean again() {
        return pause() > 0 && awaitNextOutput(pause());
    }

    /// Waits before a command prints again.
    ///
    /// @return false if the command is to exit, because nothing reads its output any more.
    public static boolean awaitNextOutput(double seconds) {
        return slept(seconds) && !StandardOutput.isClosed();
    }

    public static boolean slept(double seconds) {
        try {
            Thread.sleep((long) (seconds * 1000));
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
