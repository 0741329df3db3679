package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.command.DcsOptions.CommandException;
import io.tamada.features.databases.connection.ClientTls;
import io.tamada.features.databases.connection.ConnectionDocument;
import io.tamada.features.databases.model.ConnectionVariable;
import io.tamada.features.databases.model.QueryString;
import io.tamada.platform.os.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that names the CA certificate in the URLs.
final class CaFileOption {

    @Option(
            names = "--ca-file",
            paramLabel = "PATH",
            description =
                    "Path of the CA certificate on the application's machine, for sslmode=verify-full. Default: the copy that tamada setup has written, /etc/tamada/tamada-ca.pem, or /etc/tamada/CLUSTER-ca.pem for a dedicated cluster.")
    private @Nullable String file;

    /// Adds the file to the path of a request.
    String addTo(String path, DcsOptions options) {
        return file == null
                ? QueryString.with(path, "node_ca_file", copy(options))
                : QueryString.with(path, "ca_file", file);
    }

    /// Returns the variables for a program on this machine. A machine that has no node of a
    /// dedicated cluster lacks its CA certificate, so the program gets a temporary copy.
    ConnectionDocument forProgram(DatabaseClient client, String path, DcsOptions options)
            throws CommandException {
        ConnectionDocument document = client.get(addTo(path, options), ConnectionDocument.class);
        boolean isMissing =
                document.variables().entrySet().stream()
                        .anyMatch(it ->
                                it.getKey().endsWith("_" + ConnectionVariable.SSLROOTCERT)
                                        && !Files.isReadable(Path.of(it.getValue())));
        if (file != null || !isMissing || document.caCertificate() == null) {
            return document;
        }
        try {
            Path copy =
                    Files.writeString(
                            Files.createTempFile("tamada-ca", ".pem"), document.caCertificate());
            copy.toFile().deleteOnExit();
            return client.get(
                    QueryString.with(path, "ca_file", copy.toString()), ConnectionDocument.class);
        } catch (IOException failure) {
            throw new CommandException(1, FileFailure.text(failure));
        }
    }

    /// A cluster whose file has another name has another copy. The agent knows the usual one.
    private static @Nullable String copy(DcsOptions options) {
        Path config = options.place();
        if (config == null) {
            return null;
        }
        Path copy = DcsOptions.caCertificateOf(config.toAbsolutePath().normalize());
        return Files.isReadable(copy) && !copy.toString().equals(ClientTls.DEFAULT_CA_FILE)
                ? copy.toString()
                : null;
    }
}
