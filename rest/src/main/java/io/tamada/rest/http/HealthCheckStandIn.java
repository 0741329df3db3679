package io.tamada.rest.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.tamada.platform.tls.TlsFileException;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.health.HealthCheck;
import io.tamada.rest.health.HealthParameters;
import io.tamada.rest.health.HealthRules;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Repeats an agent's last answers to health checks for the seconds between its end and its
/// successor's start. A proxy would cut off all clients of a server whose checks fail. Everything
/// but a health check gets 503.
public final class HealthCheckStandIn implements AutoCloseable {

    private static final Duration DRAIN_TIMEOUT = Duration.ofMillis(200);

    private final RestServerSettings settings;
    private final Set<HealthCheck> healthy;
    private final Set<String> featurePaths;
    private final EventLoopGroup thread;
    private final ServerBootstrap server;
    private final Map<String, Channel> listeners = new HashMap<>();

    /// @param healthy the checks to which the agent has said 200.
    /// @param featurePaths the health checks of features to which the agent has said 200.
    public HealthCheckStandIn(
            RestServerSettings settings, Set<HealthCheck> healthy, Set<String> featurePaths)
            throws TlsFileException {
        ReloadingTls tls = settings.tls() == null ? null : new ReloadingTls(settings.tls());
        this.settings = settings;
        this.featurePaths = Set.copyOf(featurePaths);
        this.healthy = Set.copyOf(healthy);
        this.thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        this.server =
                new ServerBootstrap()
                        .group(thread)
                        .channel(NioServerSocketChannel.class)
                        .option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true)
                        .childHandler(
                                new ChannelInitializer<>() {
                                    @Override
                                    protected void initChannel(Channel channel) {
                                        if (tls != null) {
                                            channel.pipeline()
                                                    .addLast(
                                                            tls.handler(
                                                                    channel,
                                                                    ConnectionLimits.TLS
                                                                            .request()));
                                        }
                                        channel.pipeline()
                                                .addLast(
                                                        new HttpServerCodec(),
                                                        new CachedResponses());
                                    }
                                });
    }

    /// Listens on a free port of the loopback, so that the caller can ask once: the first answer of
    /// a process takes longer than a proxy waits.
    public int warmUp() {
        Channel listener = server.bind("127.0.0.1", 0).syncUninterruptibly().channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /// Takes those of the agent's addresses that are free by now.
    public void listen() {
        for (String host : settings.hosts().isEmpty() ? List.of("") : settings.hosts()) {
            if (!listeners.containsKey(host)) {
                ChannelFuture bound =
                        host.isEmpty()
                                ? server.bind(settings.port())
                                : server.bind(host, settings.port());
                if (bound.awaitUninterruptibly().isSuccess()) {
                    listeners.put(host, bound.channel());
                }
            }
        }
    }

    /// The lag cannot be measured here: a member that was ready meets every bound on it.
    private boolean isHealthy(String uri) {
        RequestTarget target = RequestTarget.parse(uri);
        HealthPath path = target == null ? null : HealthPath.of(target);
        if (target != null && !HealthParameters.of(target.query()).allowsSite(settings.site())) {
            return false;
        }
        if (path instanceof HealthPath.OfFeature(var featurePath)) {
            return featurePaths.contains(featurePath);
        }
        if (target == null || !(path instanceof HealthPath.OfServer(var check))) {
            return false;
        }
        return healthy.contains(check)
                && (target.query().isEmpty() || healthy.contains(HealthCheck.READINESS))
                && (check == HealthCheck.PRIMARY
                        || HealthRules.hasTags(
                                HealthParameters.of(target.query()), settings.tags()));
    }

    private final class CachedResponses extends SimpleChannelInboundHandler<HttpRequest> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpRequest request) {
            var response =
                    new DefaultFullHttpResponse(
                            HttpVersion.HTTP_1_1,
                            !request.method().equals(HttpMethod.POST) && isHealthy(request.uri())
                                    ? HttpResponseStatus.OK
                                    : HttpResponseStatus.SERVICE_UNAVAILABLE);
            HttpUtil.setContentLength(response, 0);
            HttpUtil.setKeepAlive(response, false);
            var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    @Override
    public void close() {
        listeners.values().forEach(listener -> listener.close().syncUninterruptibly());
        var _ =
                thread.schedule(() -> {}, DRAIN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .syncUninterruptibly();
        var _ = thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
