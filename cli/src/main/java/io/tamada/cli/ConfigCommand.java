package io.tamada.cli;

import picocli.CommandLine.Command;

/// The command `tamada config`. Its subcommands select it with [io.tamada.command.GroupedAs].
@Command(
        name = "config",
        description = "Show and change the configuration, and generate configuration files.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  tamada config show", "  tamada config edit --pg work_mem=16MB"})
final class ConfigCommand {}
