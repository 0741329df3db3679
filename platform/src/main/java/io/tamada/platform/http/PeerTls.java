package io.tamada.platform.http;

import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.Renewed;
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

/// How peers with an https URL are asked. Patroni's rule for agents: without a client certificate
/// of their own they do not verify the peer; with one they verify its chain against `cacert`, but
/// not the host name, because members are often addressed by IP.
///
/// @param authorityFile `ctl.cacert` or `restapi.cafile`; null means the JVM's own authorities.
/// @param certificateFile `ctl.certfile` or `restapi.certfile`; null means no verification.
/// @param isOnlyShown for an API that asks for a certificate and does without: it is shown where
///     the authorities would take it for a client's, and peers are not verified all the same.
public record PeerTls(
        @Nullable Path authorityFile,
        @Nullable Path certificateFile,
        @Nullable Path keyFile,
        @Nullable String keyFilePassword,
        boolean isOnlyShown) {

    public PeerTls(
            @Nullable Path authorityFile,
            @Nullable Path certificateFile,
            @Nullable Path keyFile,
            @Nullable String keyFilePassword) {
        this(authorityFile, certificateFile, keyFile, keyFilePassword, false);
    }

    public static final PeerTls UNVERIFIED = new PeerTls(null, null, null, null);

    @Override
    public String toString() {
        return "PeerTls[authorityFile="
                + authorityFile
                + ", certificateFile="
                + certificateFile
                + "]";
    }

    /// Others than before when one of the files is another.
    List<String> stamps() {
        return Renewed.stamps(Arrays.asList(authorityFile, certificateFile, keyFile));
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

    /// A server that is shown another one ends the handshake, even where it would do without.
    private boolean isTaken(Path file) throws TlsFileException {
        if (authorityFile == null) {
            return false;
        }
        X509Certificate[] chain = PemFiles.certificates(file).toArray(new X509Certificate[0]);
        try {
            for (TrustManager authorities : PemFiles.trust(authorityFile)) {
                if (authorities instanceof X509TrustManager x509) {
                    x509.checkClientTrusted(chain, chain[0].getPublicKey().getAlgorithm());
                }
            }
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    /// Accepts every certificate, where an operator asks for that.
    public static TrustManager[] anyPeer() {
        return new TrustManager[] {new AnyPeer()};
    }

    private TrustManager @Nullable [] trust() throws TlsFileException {
        if (certificateFile == null || isOnlyShown) {
            return anyPeer();
        }
        return authorityFile == null ? null : PemFiles.trust(authorityFile);
    }

    /// Accepts every certificate: the channel is encrypted, the peer is not authenticated.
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
