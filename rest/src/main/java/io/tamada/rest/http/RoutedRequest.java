package io.tamada.rest.http;

import io.micronaut.http.server.netty.NettyHttpRequest;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import io.tamada.platform.log.PasswordMask;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/// A request that [RequestFilter] passes on to the controllers, as its client sent it. A connection
/// has one such request at a time.
record RoutedRequest(HttpRequest head, RequestTarget target, Channel channel) {

    private static final AttributeKey<RoutedRequest> CURRENT =
            AttributeKey.valueOf(RoutedRequest.class.getName());

    private static final AttributeKey<ByteBuffer> BODY =
            AttributeKey.valueOf(RoutedRequest.class, "body");

    /// A timed task of the event loop runs after the loop's next selection, which detects that the
    /// connection ends behind the request. One selection is usually enough; two are certain.
    private static final int SELECTIONS = 2;

    /// An event loop that takes longer for these selections has terminated.
    private static final Duration SELECTION_TIMEOUT = Duration.ofSeconds(10);

    static RoutedRequest of(io.micronaut.http.HttpRequest<?> request) {
        return ((NettyHttpRequest<?>) request)
                .getChannelHandlerContext()
                .channel()
                .attr(CURRENT)
                .get();
    }

    static boolean isRead(HttpMethod method) {
        return method.equals(HttpMethod.GET)
                || method.equals(HttpMethod.HEAD)
                || method.equals(HttpMethod.OPTIONS);
    }

    boolean isRead() {
        return isRead(head.method());
    }

    String method() {
        return head.method().name();
    }

    @Nullable String header(String name) {
        return head.headers().get(name);
    }

    InetAddress address() {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    /// Makes this the connection's current request, and returns it in the form that controllers
    /// see. As in Patroni, content types are ignored because `curl -d` labels JSON as a form, and
    /// `HEAD` and `OPTIONS` are handled like `GET`.
    FullHttpRequest begin(ByteBuf body) {
        // The channel caches the address, which is unavailable once the client has disconnected.
        var _ = channel.remoteAddress();
        channel.attr(CURRENT).set(this);
        channel.attr(BODY).set(body.isReadable() ? body.nioBuffer() : null);
        HttpHeaders headers = head.headers().copy();
        headers.remove(HttpHeaderNames.ACCEPT)
                .remove(HttpHeaderNames.EXPECT)
                .set(HttpHeaderNames.CONTENT_TYPE, "application/json;charset=" + charset().name());
        if (isRead()) {
            // RequestFilter frames the response to a read, and ignores the body of the request.
            headers.remove(HttpHeaderNames.CONNECTION)
                    .remove(HttpHeaderNames.ACCEPT_ENCODING)
                    .remove(HttpHeaderNames.CONTENT_ENCODING)
                    .remove(HttpHeaderNames.CONTENT_LENGTH)
                    .remove(HttpHeaderNames.TRANSFER_ENCODING);
        }
        return new DefaultFullHttpRequest(
                isRead() ? HttpVersion.HTTP_1_1 : head.protocolVersion(),
                isRead() ? HttpMethod.GET : head.method(),
                target.canonical(),
                body,
                headers,
                EmptyHttpHeaders.INSTANCE);
    }

    Charset charset() {
        return HttpUtil.getCharset(head, StandardCharsets.UTF_8);
    }

    /// Returns the body of the current request once. An idle connection must not retain it.
    static ByteBuffer takeBody(Channel channel) {
        return Objects.requireNonNullElseGet(
                channel.attr(BODY).getAndSet(null), () -> ByteBuffer.allocate(0));
    }

    /// Whether the client has presented a trusted certificate. Micronaut cannot tell, because it
    /// did not create the TLS handler.
    boolean hasCertificate() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        try {
            return tls != null && tls.engine().getSession().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException _) {
            return false;
        }
    }

    /// Whether the client has disconnected. This blocks for a few milliseconds.
    boolean isAbandoned() {
        CompletableFuture<Boolean> active = new CompletableFuture<>();
        try {
            checkAfter(SELECTIONS, active);
            return !active.get(SELECTION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | RejectedExecutionException | TimeoutException _) {
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    private void checkAfter(int selections, CompletableFuture<Boolean> active) {
        Runnable check =
                selections == 0
                        ? () -> active.complete(channel.isActive())
                        : () -> checkAfter(selections - 1, active);
        var _ = channel.eventLoop().schedule(check, 1, TimeUnit.MILLISECONDS);
    }

    /// For the log. The path is encoded, so that it cannot contain a line break.
    @Override
    public String toString() {
        return "%s %s from %s"
                .formatted(
                        method(),
                        PasswordMask.accessTokens(target.encodedEndpoint()),
                        address().getHostAddress());
    }
}
