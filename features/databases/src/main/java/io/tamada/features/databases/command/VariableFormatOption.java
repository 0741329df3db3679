package io.tamada.features.databases.command;

import picocli.CommandLine.Option;

/// The `--format` option of the commands that print all variables.
final class VariableFormatOption {

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            converter = VariableFormat.VariableFormatConverter.class,
            description = VariableFormat.HELP + " Default: env.")
    private VariableFormat format = VariableFormat.ENV;

    VariableFormat format() {
        return format;
    }
}
