package io.tamada.command;

import picocli.CommandLine.Option;

/// The `--format` option of the commands that print rows.
public final class FormatOption {

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            defaultValue = "pretty",
            converter = OutputFormat.FormatConverter.class,
            completionCandidates = OutputFormat.FormatCandidates.class,
            description = "Output format: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private OutputFormat format = OutputFormat.PRETTY;

    public OutputFormat format() {
        return format;
    }
}
