package io.tamada.features.imports.command;

import io.tamada.command.AnyCluster;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.features.databases.shared.LeaderClient;

/// A command that sends its requests to the leader of the cluster that `--cluster` names.
@AnyCluster
abstract class ImportSubcommand extends DcsSubcommand {

    LeaderClient leader(DcsOptions options) throws CommandException {
        return new LeaderClient(options, namedCluster());
    }
}
