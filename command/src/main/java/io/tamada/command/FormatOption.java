package io.tamada.command;

import picocli.CommandLine.Option;

/// The `--format` option of the commands that print rows.
public final class FormatOption {

    @Option(
            names = {"-f", "--format"},
            defaultValue = "pretty",
            converter = Format.Converter.class,
            completionCandidates = Format.Words.class,
            description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Format format = Format.PRETTY;

    public Format format() {
        return format;
    }
}
