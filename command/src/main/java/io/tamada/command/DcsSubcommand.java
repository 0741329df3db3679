package io.tamada.command;

import picocli.CommandLine.Option;

/// A subcommand that has `--help` without the standard `--version`, so that it can give that option
/// another meaning.
public abstract class DcsSubcommand extends DcsCommand {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean help;
}
