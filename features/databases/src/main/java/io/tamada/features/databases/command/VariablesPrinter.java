package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.connection.ConnectionDocument;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;

/// The options of a command that ends by printing the variables of a database.
public final class VariablesPrinter {

    @Mixin private CaFileOption caFile = new CaFileOption();
    @Mixin private VariableFormatOption output = new VariableFormatOption();

    /// @param notes receives the text for people.
    public String text(
            DatabaseClient client, DcsOptions options, String name, Consumer<String> notes)
            throws CommandException {
        ConnectionDocument document =
                client.get(
                        caFile.addTo(DatabaseClient.path(name, "/variables"), options),
                        ConnectionDocument.class);
        if (output.format() != VariableFormat.JSON) {
            document.notes().forEach(text -> notes.accept("Note: " + text));
        }
        return output.format().write(document, name);
    }
}
