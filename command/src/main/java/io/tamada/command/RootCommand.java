package io.tamada.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// The `tamada` command itself, with the options that may precede the name of a subcommand.
@Command(
        name = "tamada",
        description = "A high-availability agent for PostgreSQL.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Run 'tamada help COMMAND' for the subcommands, options and examples of a command. The commands of patronictl, such as edit-config, also work under their own names."
        },
        mixinStandardHelpOptions = true)
public final class RootCommand {
    @Mixin public final DcsOptions options = new DcsOptions();
}
