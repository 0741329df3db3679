package io.tamada.platform.http;

import io.tamada.core.net.HostPort;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Reads the certificate that a server presents to its clients. A renewed file has no effect until
/// the server has loaded it.
public final class ServedCertificate {

    private static final int TIMEOUT_MILLIS = (int) Duration.ofSeconds(3).toMillis();

    /// The code of PostgreSQL's SSLRequest message.
    private static final int SSL_REQUEST = 80_877_103;

    private static final int SSL_REQUEST_BYTES = 8;
    private static final int SSL_ACCEPTED = 'S';

    private ServedCertificate() {}

    /// Returns the certificate chain, which is empty if the server presents none.
    ///
    /// @param isPostgres whether the connection starts with PostgreSQL's SSLRequest.
    /// @throws IOException if the server is unreachable.
    public static List<X509Certificate> chain(HostPort server, boolean isPostgres)
            throws IOException {
        AtomicReference<X509Certificate @Nullable []> shown = new AtomicReference<>();
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server.host(), server.port()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            if (isPostgres && !acceptsTls(socket)) {
                return List.of();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new ChainCapture(shown)}, null);
            try (SSLSocket secured =
                    (SSLSocket)
                            context.getSocketFactory()
                                    .createSocket(socket, server.host(), server.port(), true)) {
                secured.startHandshake();
            }
        } catch (GeneralSecurityException impossible) {
            throw new IOException(impossible);
        } catch (IOException refused) {
            // A server that requires a client certificate has already presented its own.
            if (shown.get() == null) {
                throw refused;
            }
        }
        X509Certificate[] chain = shown.get();
        return chain == null ? List.of() : List.of(chain);
    }

    private static boolean acceptsTls(Socket socket) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(SSL_REQUEST_BYTES);
        out.writeInt(SSL_REQUEST);
        out.flush();
        return new DataInputStream(socket.getInputStream()).read() == SSL_ACCEPTED;
    }

    /// Captures the chain without verifying it, because an expired one has to be reported too.
    private static final class ChainCapture extends PeerTls.AnyPeer {

        private final AtomicReference<X509Certificate @Nullable []> shown;

        ChainCapture(AtomicReference<X509Certificate @Nullable []> shown) {
            this.shown = shown;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            shown.set(chain);
        }
    }
}
