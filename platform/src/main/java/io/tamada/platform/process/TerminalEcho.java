package io.tamada.platform.process;

import java.io.IOException;

/// Turns the echo of the terminal on standard input on and off.
public final class TerminalEcho {

    private TerminalEcho() {}

    /// Returns false if standard input is not a terminal.
    public static boolean set(boolean isOn) {
        try {
            Process stty =
                    new ProcessBuilder("stty", isOn ? "echo" : "-echo")
                            .redirectInput(ProcessBuilder.Redirect.INHERIT)
                            .start();
            return stty.onExit().join().exitValue() == 0;
        } catch (IOException _) {
            return false;
        }
    }
}
