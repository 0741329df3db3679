package io.tamada.features.databases.command;

import io.tamada.command.DcsOptions;
import io.tamada.features.databases.connection.ClientTls;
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
                    "Path of the CA certificate on the application's machine, for sslmode=verify-full. Default: the copy that tamada setup has written, /etc/tamada/tamada-ca.pem.")
    private @Nullable String file;

    /// Adds the file to the path of a request.
    String addTo(String path, DcsOptions options) {
        return DatabaseClient.withParameter(path, "ca_file", file == null ? copy(options) : file);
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
