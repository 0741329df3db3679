package io.tamada.command;

import picocli.CommandLine.Option;

/// The `--format` option of the commands that print rows.
public final class FormatOption {

    @Option(
            names = {"-f", "--format"},
            defaultValue = "pretty",
            converter = OutputFormat.FormatConverter.class,
            completionCandidates = OutputFormat.FormatCandidates.class,
            description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private OutputFormat format = OutputFormat.PRETTY;

    public OutputFormat format() {
        return format;
    }
}
