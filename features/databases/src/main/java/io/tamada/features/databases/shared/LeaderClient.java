package io.tamada.features.databases.shared;

import io.tamada.command.ApiResult;
import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.command.DatabaseClient;
import io.tamada.features.databases.command.VariablesPrinter;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;

/// Sends the requests of a command to the leader, as the subcommands of `tamada db` do.
public final class LeaderClient {

    private final DcsOptions options;
    private final DatabaseClient client;

    /// The options that select the form of the variables.
    public static final class VariablesOptions {
        @Mixin private VariablesPrinter printer = new VariablesPrinter();
    }

    /// @param cluster null for the cluster in the configuration file.
    public LeaderClient(DcsOptions options, @Nullable String cluster) throws CommandException {
        this.options = options;
        this.client = new DatabaseClient(options, cluster);
    }

    public <T> ApiResult<T> attempt(
            String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        return client.attempt(method, path, body, type);
    }

    public <T> T send(String method, String path, @Nullable Object body, Class<T> type)
            throws CommandException {
        return valueOf(attempt(method, path, body, type));
    }

    public static <T> T valueOf(ApiResult<T> result) throws CommandException {
        return DatabaseClient.value(result);
    }

    /// Returns the variables of a database.
    ///
    /// @param notes receives the text for people.
    public String variables(String name, VariablesOptions form, Consumer<String> notes)
            throws CommandException {
        return form.printer.text(client, options, name, notes);
    }
}
