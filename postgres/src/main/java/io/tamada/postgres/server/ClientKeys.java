package io.tamada.postgres.server;

import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.ssl.WrappedFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The socket factory for connections with a client certificate. The driver reads only one key
/// format, whereas libpq reads all that OpenSSL supports. The driver creates one factory for each
/// connection.
public final class ClientKeys extends WrappedFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ClientKeys.class);

    /// @param info what the connection is opened with.
    /// @throws TlsFileException naming the file that cannot be used.
    public ClientKeys(Properties info) throws TlsFileException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity(info), trust(info), null);
        factory = context.getSocketFactory();
    }

    /// If no key is configured, uses libpq's default key file or a key in the certificate file. If
    /// there is none, no certificate is presented, and the server decides whether to accept that.
    private static KeyManager @Nullable [] identity(Properties info) throws TlsFileException {
        Path certificate = Path.of(info.getProperty("sslcert"));
        String key = info.getProperty("sslkey");
        String password = info.getProperty("sslpassword");
        if (key != null) {
            return PemFiles.identity(certificate, Path.of(key), password);
        }
        Path usual = usual("postgresql.key");
        try {
            return PemFiles.identity(certificate, Files.exists(usual) ? usual : null, password);
        } catch (TlsFileException without) {
            LOG.debug("Connecting without a client certificate: {}", without.getMessage());
            return null;
        }
    }

    private static Path usual(String name) {
        return Path.of(System.getProperty("user.home"), ".postgresql", name);
    }

    /// As in libpq, the server's certificate is verified only if `sslmode` requests it.
    private static TrustManager @Nullable [] trust(Properties info) throws TlsFileException {
        String mode = info.getProperty("sslmode", "prefer");
        String caFile = info.getProperty("sslrootcert");
        if (!mode.startsWith("verify-")) {
            return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
        }
        Path usual = usual("root.crt");
        if (caFile == null && !Files.exists(usual)) {
            return null;
        }
        return PemFiles.trust(caFile == null ? usual : Path.of(caFile));
    }
}
