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

/// For connections with a client certificate: the driver itself reads keys in one form only, and
/// libpq in all that OpenSSL knows. The driver makes one for each connection.
public final class ClientKeys extends WrappedFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ClientKeys.class);

    /// @param info what the connection is opened with.
    /// @throws TlsFileException naming the file that cannot be used.
    public ClientKeys(Properties info) throws TlsFileException, GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity(info), trust(info), null);
        factory = context.getSocketFactory();
    }

    /// Without a key of its own the certificate goes with libpq's usual one, or with one in its own
    /// file; or it is not shown, and the server says whether it has to be.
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
            LOG.debug("No client certificate is shown: {}", without.getMessage());
            return null;
        }
    }

    private static Path usual(String name) {
        return Path.of(System.getProperty("user.home"), ".postgresql", name);
    }

    /// As libpq has it: the server's certificate is verified only where that is asked for.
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
