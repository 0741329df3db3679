package io.tamada.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// What may stand before the name of a command.
@Command(
        name = "tamada",
        description = "A high-availability agent for PostgreSQL.",
        synopsisSubcommandLabel = "COMMAND",
        mixinStandardHelpOptions = true)
public final class RootCommand {
    @Mixin public final StoreOptions options = new StoreOptions();
}
