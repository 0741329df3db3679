package io.tamada.command;

import io.tamada.core.text.Quoting;

/// Quotes values for command lines that are printed for the user to paste into a POSIX shell.
public final class ShellWord {

    private ShellWord() {}

    /// Returns the value as one word of a shell, in quotes only if it needs them.
    public static String of(Object value) {
        String text = value.toString();
        return text.matches("[A-Za-z0-9_@%+:,./-]+") ? text : Quoting.shellWord(text);
    }
}
