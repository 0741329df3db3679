package io.tamada.dcs.grpc;

import io.grpc.ManagedChannel;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.tamada.core.net.HostPort;
import io.tamada.dcs.EtcdClientSettings;
import io.tamada.dcs.UnusableCertificateException;
import io.tamada.platform.tls.FileBackedValue;
import io.tamada.platform.tls.PemFiles;
import io.tamada.platform.tls.TlsFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes channels to single endpoints. Nothing in them is clever: no balancing, no retries, no
/// waiting for readiness, no proxy out of the environment.
final class ChannelFactory {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelFactory.class);

    /// etcd closes connections that ping more often than every 5 s
    /// (`--grpc-keepalive-min-time`).
    private static final long PING_INTERVAL_SECONDS = 8;

    private static final long PING_TIMEOUT_SECONDS = 3;

    /// A whole cluster fits in less than one tenth of this.
    static final int MAX_MESSAGE_BYTES = 16 << 20;

    private final EventLoopGroup loops;
    private final EtcdClientSettings.EtcdProtocol protocol;
    private final @Nullable FileBackedValue<SslContext> tls;
    private final int maxMessageBytes;

    /// @throws UnusableCertificateException naming the file that cannot be used and why.
    ChannelFactory(EtcdClientSettings settings, EventLoopGroup loops) {
        this(settings, loops, MAX_MESSAGE_BYTES);
    }

    ChannelFactory(EtcdClientSettings settings, EventLoopGroup loops, int maxMessageBytes) {
        this.loops = loops;
        this.maxMessageBytes = maxMessageBytes;
        protocol = settings.protocol();
        // The SRV records of a domain determine whether its endpoints use TLS.
        boolean mayNeed =
                protocol == EtcdClientSettings.EtcdProtocol.HTTPS
                        || settings.search().domain() != null;
        tls = mayNeed ? certificates(settings) : null;
    }

    private ChannelFactory(
            EventLoopGroup loops,
            EtcdClientSettings.EtcdProtocol protocol,
            @Nullable FileBackedValue<SslContext> tls,
            int maxMessageBytes) {
        this.maxMessageBytes = maxMessageBytes;
        this.loops = loops;
        this.protocol = protocol;
        this.tls = tls;
    }

    private static FileBackedValue<SslContext> certificates(EtcdClientSettings settings) {
        try {
            return new FileBackedValue<>(
                    Arrays.asList(settings.cacert(), settings.cert(), settings.key()),
                    () -> context(settings),
                    problem -> {
                        if (problem == null) {
                            LOG.debug("reloaded the certificates for etcd");
                        } else {
                            LOG.warn(
                                    "{}; the previous certificates stay in use",
                                    problem.getMessage());
                        }
                    });
        } catch (TlsFileException unusable) {
            throw new UnusableCertificateException(unusable);
        }
    }

    private static SslContext context(EtcdClientSettings settings) throws TlsFileException {
        SslContextBuilder builder = GrpcSslContexts.forClient();
        Path caFile = settings.cacert();
        Path certificate = settings.cert();
        if (caFile != null) {
            builder.trustManager(named("etcd3.cacert", () -> PemFiles.trust(caFile)[0]));
        }
        if (certificate != null) {
            builder.keyManager(
                    named(
                            "etcd3.cert and etcd3.key",
                            () -> PemFiles.identity(certificate, settings.key(), null)[0]));
        }
        try {
            return builder.build();
        } catch (SSLException unusable) {
            throw new IllegalStateException("this JVM does not support TLS", unusable);
        }
    }

    private static <T> T named(String settings, FileBackedValue.ValueLoader<T> maker)
            throws TlsFileException {
        try {
            return maker.make();
        } catch (TlsFileException unusable) {
            throw new TlsFileException(settings + ": " + unusable.getMessage());
        }
    }

    /// Returns a factory for endpoints that use the given protocol.
    ChannelFactory withProtocol(EtcdClientSettings.EtcdProtocol wanted) {
        return wanted == protocol ? this : new ChannelFactory(loops, wanted, tls, maxMessageBytes);
    }

    EtcdClientSettings.EtcdProtocol protocol() {
        return protocol;
    }

    /// The certificates that a new channel uses.
    @Nullable SslContext certificates() {
        return tls == null ? null : tls.current();
    }

    /// @param sockets receives each socket that the channel creates.
    ManagedChannel open(HostPort endpoint, Consumer<Channel> sockets) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                        .channelFactory(() -> {
                            Channel socket = new NioSocketChannel();
                            sockets.accept(socket);
                            return socket;
                        })
                        .eventLoopGroup(loops)
                        .directExecutor()
                        .disableRetry()
                        // A fixed window spares the ping with which gRPC measures each response.
                        .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                        .disableServiceConfigLookUp()
                        .proxyDetector(_ -> null)
                        .keepAliveTime(PING_INTERVAL_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .maxInboundMessageSize(maxMessageBytes);
        return (tls == null || protocol == EtcdClientSettings.EtcdProtocol.HTTP
                        ? builder.usePlaintext()
                        : builder.sslContext(tls.current()))
                .build();
    }
}
