package io.tamada.features.imports.model;

import io.tamada.rest.api.ProblemException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Everything that is needed to log in to the source. It is kept in the secret store.
///
/// @param url a URL or a connection string of libpq.
/// @param password applies if the URL has none.
/// @param tlsFiles the contents of the files that the URL names, by the keywords `sslrootcert`,
///     `sslcert` and `sslkey`.
public record SourceLogin(
        String url, @Nullable String password, @Nullable Map<String, String> tlsFiles) {

    public static final List<String> FILE_KEYWORDS = List.of("sslrootcert", "sslcert", "sslkey");

    /// The whole secret store holds 256 kB.
    public static final int MAX_FILE_BYTES = 32 << 10;

    /// @throws ProblemException if the login is invalid.
    public SourceAddress address() {
        if (!FILE_KEYWORDS.containsAll(files().keySet())
                || files().values().stream()
                        .anyMatch(it -> it == null || it.length() > MAX_FILE_BYTES)) {
            throw ProblemException.invalidRequest(
                    "tls_files: expected sslrootcert, sslcert or sslkey, each with at most %d kB"
                            .formatted(MAX_FILE_BYTES >> 10));
        } else if (password != null
                && (password.length() > SourceAddress.MAX_LENGTH
                        || password.matches("(?s).*\\p{Cntrl}.*"))) {
            throw ProblemException.invalidRequest(
                    "password: expected one line of at most %d characters"
                            .formatted(SourceAddress.MAX_LENGTH));
        }
        return SourceAddress.parse(url);
    }

    public Map<String, String> files() {
        return tlsFiles == null ? Map.of() : tlsFiles;
    }

    @Override
    public String toString() {
        return "the login of a source";
    }
}
