package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.command.DcsSubcommand;
import io.tamada.features.databases.connection.ConnectionDocument;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// The options that all subcommands of `tamada db` have.
abstract class DbSubcommand extends DcsSubcommand {

    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            description =
                    "Name of the cluster. Default: scope in the configuration file, or the dedicated cluster that has the database.")
    private @Nullable String cluster;

    @Spec private @Nullable CommandSpec command;

    /// A subcommand whose only argument is the name of a database.
    abstract static class SingleDatabaseCommand extends DbSubcommand {

        @Parameters(paramLabel = "DATABASE", description = DbCommand.NAME_HELP)
        String name = "";
    }

    abstract void run(DatabaseClient client, DcsOptions options) throws CommandException;

    @Override
    public void run(DcsOptions options) throws CommandException {
        run(new DatabaseClient(options, cluster), options);
    }

    /// The host's agent passes the requests on, because this machine may have no node of the
    /// cluster.
    @Override
    protected @Nullable String namedCluster() {
        return null;
    }

    @Nullable String cluster() {
        return cluster;
    }

    /// Prints text for people where it does not disturb a program that reads the standard output.
    void note(String text) {
        if (command != null) {
            command.commandLine().getErr().println(text);
            command.commandLine().getErr().flush();
        }
    }

    void printVariables(ConnectionDocument document, VariableFormat format, String secretName) {
        print(format.write(document, secretName));
        if (format != VariableFormat.JSON) {
            document.notes().forEach(text -> note("Note: " + text));
        }
    }
}
