package io.tamada.features.databases.connection;

import io.tamada.command.DcsOptions;
import io.tamada.command.ShellWord;
import io.tamada.rest.api.ProblemException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How applications use TLS.
///
/// @param mode a value of libpq's `sslmode`.
/// @param caFile the path of the CA certificate on the machine of the application.
/// @param caCertificate the contents of that file, if the nodes issue their own certificates.
/// @param configFile the nodes' configuration file, if commands do not find it by default.
public record ClientTls(
        String mode,
        @Nullable String caFile,
        @Nullable String caCertificate,
        @Nullable Path configFile) {

    /// The copy of the CA certificate that `tamada setup` writes.
    public static final String DEFAULT_CA_FILE = "/etc/tamada/tamada-ca.pem";

    private static final int MAX_PATH_LENGTH = 1024;

    /// @param ownCa null if the server has a certificate of another CA, or none.
    /// @param caFile null unless the user has named a file.
    public static ClientTls of(
            boolean serverHasTls, @Nullable String ownCa, @Nullable String caFile) {
        if (caFile != null
                && (caFile.isEmpty()
                        || caFile.length() > MAX_PATH_LENGTH
                        || caFile.chars().anyMatch(c -> Character.isISOControl(c) || c == '\''))) {
            throw ProblemException.invalidRequest(
                    "ca_file: found other text, expected a path of 1 to %d characters without apostrophes or control characters"
                            .formatted(MAX_PATH_LENGTH));
        }
        if (caFile != null || (serverHasTls && ownCa != null)) {
            return new ClientTls(
                    "verify-full",
                    Objects.requireNonNullElse(caFile, DEFAULT_CA_FILE),
                    ownCa,
                    null);
        }
        return new ClientTls(serverHasTls ? "require" : "disable", null, null, null);
    }

    /// Returns these settings for nodes that have this configuration file, if they have one.
    public ClientTls forNodeFile(@Nullable Path file) {
        return new ClientTls(
                mode, caFile, caCertificate, DcsOptions.MACHINES_FILE.equals(file) ? null : file);
    }

    /// Returns what the user has to do or to know.
    String note() {
        if (caCertificate != null) {
            return "The URLs verify the server with the CA certificate %1$s. To install it on the application's machine: ssh NODE tamada access ca-certificate%2$s > %1$s"
                    .formatted(
                            ShellWord.of(Objects.requireNonNull(caFile)),
                            configFile == null ? "" : " -c " + ShellWord.of(configFile));
        } else if (caFile != null) {
            return "The URLs verify the server with %s, which must contain the certificate of the CA that has issued the server's certificate."
                    .formatted(caFile);
        }
        return mode.equals("require")
                ? "The URLs use TLS, but do not verify the server, because its CA is unknown. Name the CA certificate with --ca-file."
                : "The connections are not encrypted, because the server has no TLS certificate.";
    }
}
