package io.tamada.command.cluster;

import io.tamada.command.RemoteCluster;
import io.tamada.platform.http.WebClient;
import io.tamada.platform.http.WebFailures;
import io.tamada.platform.http.WebRequest;
import io.tamada.platform.http.WebResponse;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Reads `GET /cluster` from one member. A single timeout covers the whole request, from connecting
/// to the last byte.
public record ClusterSource(WebClient client, Duration timeout) {

    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;

    /// @param caFile the CA certificates for HTTPS, or null to use those of the Java runtime.
    /// @throws IOException if the file cannot be read as certificates.
    public static ClusterSource trusting(@Nullable Path caFile, Duration timeout)
            throws IOException {
        SSLContext tls = caFile == null ? null : contextTrusting(caFile);
        return new ClusterSource(WebClient.DEFAULT.withTls(tls), timeout);
    }

    /// @param member the member's REST address, such as `http://10.0.0.1:8008`; a path is ignored.
    /// @throws IOException if the member does not respond in time with a cluster document. The
    ///     message contains the URL.
    public ReportedCluster read(URI member) throws IOException {
        URI address = member.resolve("/cluster");
        WebResponse response;
        try {
            response =
                    client.send(
                            WebRequest.of("GET", address.toString(), null)
                                    .withHeader("Authorization", authorization()),
                            timeout);
        } catch (IOException failure) {
            throw new IOException(
                    WebFailures.isTimeout(failure)
                            ? "%s did not answer within %d ms"
                                    .formatted(address, timeout.toMillis())
                            : address + ": " + WebFailures.describe(failure),
                    failure);
        }
        if (response.status() == UNAUTHORIZED) {
            throw new IOException(address + " requires a login: set TAMADA_TOKEN to a valid token");
        }
        if (response.status() != OK) {
            throw new IOException(address + " answered " + response.status());
        }
        try {
            return ReportedCluster.parse(response.body());
        } catch (IllegalArgumentException malformed) {
            throw new IOException(address + ": " + malformed.getMessage(), malformed);
        }
    }

    /// A cluster that requires a login for reads accepts a viewer's token.
    private static @Nullable String authorization() {
        String token = System.getenv().getOrDefault(RemoteCluster.TOKEN, "").strip();
        return token.matches("\\w+") ? "Bearer " + token : null;
    }

    private static SSLContext contextTrusting(Path caFile) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, PemFiles.trust(caFile), null);
            return context;
        } catch (TlsFileException | GeneralSecurityException unusable) {
            throw new IOException(unusable.getMessage(), unusable);
        }
    }
}
