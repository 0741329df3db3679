package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.connection.ConnectionDocument;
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

    boolean isReadOnly() {
        return readOnly;
    }

    String subject() {
        return application == null ? name : application;
    }

    String path() throws CommandException {
        return QueryString.with(
                DatabaseClient.path(name, "/variables"), "application", application);
    }

    /// Returns the name of the variable. Of several attachments, the oldest is used.
    String variable(ConnectionDocument document) {
        return List.copyOf(document.jdbcUrls().keySet()).get(readOnly ? 1 : 0);
    }
}
