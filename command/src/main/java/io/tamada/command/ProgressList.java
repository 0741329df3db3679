package io.tamada.command;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Prints the steps of `tamada setup`, one per line, in the form `Starting etcd ... done`.
///
/// The output is only ever appended to, so it is the same on a terminal, in a pipe and in a file.
/// If other output interrupts a step, the step's line is printed again with its result.
public final class ProgressList {

    private final Consumer<String> out;
    private @Nullable String step;
    private boolean isLineOpen;

    /// @param out receives text with its line breaks, and must show it immediately.
    public ProgressList(Consumer<String> out) {
        this.out = out;
    }

    /// Marks the current step as done, and begins the next one.
    public void begin(String next) {
        done();
        step = next;
        out.accept(next + " ...");
        isLineOpen = true;
    }

    public void done() {
        end("done");
    }

    /// Prints the result of the current step. Does nothing if no step is in progress.
    public void end(String result) {
        if (step != null) {
            out.accept((isLineOpen ? "" : step + " ...") + " " + result + "\n");
            step = null;
            isLineOpen = false;
        }
    }

    /// Prints a line, which is indented if it belongs to a step in progress.
    public void message(String line) {
        breakLine();
        out.accept((step == null ? "" : "  ") + line + "\n");
    }

    /// Ends an incomplete line, so that a warning or a prompt starts on a line of its own.
    public void breakLine() {
        if (isLineOpen) {
            out.accept("\n");
            isLineOpen = false;
        }
    }
}
