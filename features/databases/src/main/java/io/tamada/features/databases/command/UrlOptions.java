package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.ConnectionVariable;
import io.tamada.features.databases.model.QueryString;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Selects one URL of a database.
final class UrlOptions {

    @Parameters(index = "0", paramLabel = "DATABASE", description = DbCommand.NAME_HELP)
    private String name = "";

    @Option(
            names = "--app",
            paramLabel = "APPLICATION",
            description =
                    "Use the login of this attached application. Default: the database's own login.")
    private @Nullable String application;

    @Option(
            names = "--read-only",
            description =
                    "Use the read-only login, and prefer a standby. Default: read and write on the primary.")
    private boolean readOnly;

    @Option(
            names = "--direct",
            description =
                    "Bypass the poolers, as dumps, migrations and LISTEN must. Default: use the poolers if pooling is on.")
    private boolean direct;

    /// Returns the option that selects another URL than the main one, or null.
    @Nullable String selector() {
        return readOnly ? "--read-only" : direct ? "--direct" : null;
    }

    String subject() {
        return application == null ? name : application;
    }

    String path() throws CommandException {
        if (readOnly && direct) {
            throw CommandException.usage(
                    "--direct: found --read-only too, expected only one of them. An application that is attached with --read-only has a direct URL that only reads.");
        }
        return QueryString.with(
                DatabaseClient.path(name, "/variables"), "application", application);
    }

    /// Returns the name of the variable. Of several attachments, the oldest is used.
    String variable(ConnectionDocument document) throws CommandException {
        List<String> names = List.copyOf(document.jdbcUrls().keySet());
        if (!direct) {
            return names.get(readOnly ? 1 : 0);
        }
        String variable =
                ConnectionVariable.directUrlOf(names.getFirst(), document.variables().keySet());
        if (!names.contains(variable) || document.reserves(variable)) {
            throw new CommandException(
                    1,
                    "There is no direct URL, because the leader runs an earlier release, or because another attachment has the variable %s."
                            .formatted(variable));
        }
        return variable;
    }
}
