package io.tamada.rest.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.tamada.platform.tls.FileBackedValue;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.rest.RestTls;
import io.tamada.rest.tls.CipherList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The server side of TLS. A certificate, key or CA file that is renewed on disk takes effect for
/// new connections shortly afterwards, without a restart or a reload.
final class ReloadingTls {

    private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);

    private final FileBackedValue<SslContext> context;
    private final boolean optional;

    /// @throws TlsFileException when a file cannot be used.
    ReloadingTls(RestTls files) throws TlsFileException {
        optional = files.plainHealthChecks();
        context =
                new FileBackedValue<>(
                        Arrays.asList(files.certificateFile(), files.keyFile(), files.caFile()),
                        () -> build(files),
                        problem -> {
                            if (problem == null) {
                                LOG.info("restapi: reloaded the certificates");
                            } else {
                                LOG.warn(
                                        "restapi: {}; the previous certificates remain in use",
                                        problem.getMessage());
                            }
                        });
    }

    /// Returns the handler for a new connection.
    ChannelHandler handler(Channel channel, Duration handshake) {
        if (optional) {
            return new OptionalSslHandler(context.current());
        }
        SslHandler handler = context.current().newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(handshake.toMillis());
        return handler;
    }

    private static SslContext build(RestTls files) throws TlsFileException {
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forServer(
                                    PemFiles.identity(
                                            files.certificateFile(),
                                            files.keyFile(),
                                            files.keyFilePassword())[0])
                            .sslProvider(SslProvider.JDK)
                            .clientAuth(
                                    switch (files.verifyClient()) {
                                        case NONE -> ClientAuth.NONE;
                                        case OPTIONAL -> ClientAuth.OPTIONAL;
                                        case REQUIRED -> ClientAuth.REQUIRE;
                                    });
            if (!files.ciphers().isEmpty()) {
                // Those of TLS 1.3 are chosen apart, here as in OpenSSL.
                List<String> suites = new ArrayList<>(CipherList.TLS_1_3);
                suites.addAll(files.ciphers());
                builder.ciphers(suites, SupportedCipherSuiteFilter.INSTANCE);
            }
            if (files.caFile() != null) {
                builder.trustManager(PemFiles.trust(files.caFile())[0]);
            }
            return builder.build();
        } catch (SSLException unusable) {
            throw new IllegalStateException("this JVM does not support TLS", unusable);
        }
    }
}
