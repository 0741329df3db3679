package io.tamada.command;

import io.tamada.platform.process.TerminalEcho;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Prompts the user. The prompts have patronictl's format, because scripts answer them.
public final class Prompter {

    private final PrintWriter out;
    private final BufferedReader in;

    public Prompter(PrintWriter out, BufferedReader in) {
        this.out = out;
        this.in = in;
    }

    /// Whether both the input and the output are a terminal. Colors may be used only in that case.
    public static boolean isTerminal() {
        return terminal() != null;
    }

    @SuppressWarnings("SystemConsoleNull") // some builds of Java have no console
    private static @Nullable Console terminal() {
        Console console = System.console();
        return console != null && console.isTerminal() ? console : null;
    }

    /// Prompts for a line of input.
    ///
    /// @param usual the default for an empty line; null if an answer is required.
    public String prompt(String question, @Nullable String usual)
            throws DcsOptions.CommandException {
        while (true) {
            show(question + (usual == null ? "" : " [" + usual + "]") + ": ");
            String line = line();
            if (!line.isBlank()) {
                return line.strip();
            }
            if (usual != null) {
                return usual;
            }
        }
    }

    /// Prompts for a line of input without echoing it.
    public String secret(String question) throws DcsOptions.CommandException {
        Console console = terminal();
        if (console == null) {
            return TerminalEcho.set(false)
                    ? secretWithoutConsole(question)
                    : prompt(question, null);
        }
        char[] typed = console.readPassword("%s: ", question);
        if (typed == null) {
            throw aborted();
        }
        return new String(typed);
    }

    /// Java has no console if the output is redirected, although the input is a terminal.
    private String secretWithoutConsole(String question) throws DcsOptions.CommandException {
        // The hook restores the echo after Ctrl-C.
        Thread restore =
                new Thread(() -> {
                    var _ = TerminalEcho.set(true);
                });
        Runtime.getRuntime().addShutdownHook(restore);
        try {
            System.err.print(question + ": ");
            return line();
        } finally {
            var _ = TerminalEcho.set(true);
            System.err.println();
            Runtime.getRuntime().removeShutdownHook(restore);
        }
    }

    /// Prompts for yes or no. An empty line means no.
    public boolean confirm(String question) throws DcsOptions.CommandException {
        return confirm(question, /* usual= */ false);
    }

    /// @param usual the meaning of an empty line.
    public boolean confirm(String question, boolean usual) throws DcsOptions.CommandException {
        while (true) {
            show(question + (usual ? " [Y/n]: " : " [y/N]: "));
            switch (line().strip().toLowerCase(Locale.ROOT)) {
                case "y", "yes" -> {
                    return true;
                }
                case "" -> {
                    return usual;
                }
                case "n", "no" -> {
                    return false;
                }
                default -> show("Error: invalid input; answer y or n\n");
            }
        }
    }

    private void show(String text) {
        out.print(text);
        out.flush();
    }

    private String line() throws DcsOptions.CommandException {
        try {
            String line = in.readLine();
            if (line == null) {
                throw aborted();
            }
            return line;
        } catch (IOException broken) {
            throw aborted();
        }
    }

    private static DcsOptions.CommandException aborted() {
        return DcsOptions.CommandException.bare(
                1,
                "Aborted!\nThe input ended before the prompt was answered. A script can answer with options, such as --yes or --confirm; see --help.");
    }
}
