package io.tamada.platform.http;

import io.tamada.platform.tls.FileBackedValue;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings for requests to members with an `https` URL. They follow Patroni's rule: an
/// agent without a client certificate does not verify the peer. An agent with one verifies the
/// peer's chain against `cacert`, but not the host name, because members are often addressed by IP
/// address.
///
/// @param caFile `ctl.cacert` or `restapi.cafile`; null for the certificate authorities of
///     the Java runtime.
/// @param certificateFile `ctl.certfile` or `restapi.certfile`; null disables verification.
/// @param isOnlyShown whether the API requests a client certificate without requiring one. The
///     certificate is then presented only if the CA would accept it for a client, and peers are not
///     verified.
public record PeerTls(
        @Nullable Path caFile,
        @Nullable Path certificateFile,
        @Nullable Path keyFile,
        @Nullable String keyFilePassword,
        boolean isOnlyShown) {

    public PeerTls(
            @Nullable Path caFile,
            @Nullable Path certificateFile,
            @Nullable Path keyFile,
            @Nullable String keyFilePassword) {
        this(caFile, certificateFile, keyFile, keyFilePassword, false);
    }

    public static final PeerTls UNVERIFIED = new PeerTls(null, null, null, null);

    @Override
    public String toString() {
        return "PeerTls[authorityFile=" + caFile + ", certificateFile=" + certificateFile + "]";
    }

    /// Returns values that change whenever one of the files changes.
    List<String> stamps() {
        return FileBackedValue.stamps(Arrays.asList(caFile, certificateFile, keyFile));
    }

    SSLContext context() throws TlsFileException, GeneralSecurityException {
        KeyManager @Nullable [] identity =
                certificateFile == null || (isOnlyShown && !isTaken(certificateFile))
                        ? null
                        : PemFiles.identity(certificateFile, keyFile, keyFilePassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity, trust(), null);
        return context;
    }

    /// Returns whether the CA accepts the certificate for a client. A server aborts the handshake
    /// on an untrusted certificate, even if a certificate is optional.
    private boolean isTaken(Path file) throws TlsFileException {
        if (caFile == null) {
            return false;
        }
        X509Certificate[] chain = PemFiles.certificates(file).toArray(new X509Certificate[0]);
        try {
            for (TrustManager authorities : PemFiles.trust(caFile)) {
                if (authorities instanceof X509TrustManager x509) {
                    x509.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
                }
            }
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    /// Returns trust managers that accept every certificate, for an operator who has disabled
    /// verification.
    public static TrustManager[] anyPeer() {
        return new TrustManager[] {new AnyPeer()};
    }

    private TrustManager @Nullable [] trust() throws TlsFileException {
        if (certificateFile == null || isOnlyShown) {
            return anyPeer();
        }
        return caFile == null ? null : PemFiles.trust(caFile);
    }

    /// Accepts every certificate, so the connection is encrypted but the peer is not authenticated.
    public static class AnyPeer extends X509ExtendedTrustManager {

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
