package io.tamada.rest.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.tamada.core.time.Monotonic;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.Problem;
import io.tamada.rest.health.HealthCheck;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles the requests of one connection, one at a time, before Micronaut sees them. It answers
/// health checks on the event loop, because load balancers send little else. It enforces TLS and
/// the limits on the size and duration of a request, and passes every other request on to the
/// controllers once its body is complete.
final class RequestFilter extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(RequestFilter.class);

    /// The body of a read request is ignored. A larger one closes the connection.
    private static final int IGNORED_BODY_LIMIT_BYTES = 64 * 1024;

    /// How long a client that is refused while it is sending has to read the error. Closing a
    /// socket with unread bytes resets the connection, and the response would be lost.
    private static final Duration LINGER_TIMEOUT = Duration.ofSeconds(2);

    private static final int POLL_INTERVAL_MILLIS = 2;

    private static final HealthPath PRIMARY = new HealthPath.OfServer(HealthCheck.PRIMARY);

    /// The headers of these responses are known to be valid, and validation would double the cost.
    private static final DefaultHttpHeadersFactory TRUSTED_HEADERS =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    /// The event that tells this filter that the client takes too long to send its request.
    record RequestTimeout(Duration limit) {}

    /// A command whose body is still arriving.
    private record IncompleteCommand(RoutedRequest request, ByteBuf body) {}

    private final ReadApi api;
    private final Supplier<RestServerSettings> settings;
    private final Connection connection;
    private final BodyMemory.BodyReservation bodyMemory;

    /// The messages of pipelined requests, which wait because responses must be sent in order.
    private final Queue<Object> pipelined = new ArrayDeque<>();

    private @Nullable IncompleteCommand incomplete;

    /// The request whose response is outstanding.
    private @Nullable HttpRequest running;

    private long ignoredBytes;
    private boolean closing;
    private boolean readDeferred;

    RequestFilter(
            ReadApi api,
            Supplier<RestServerSettings> settings,
            Connection connection,
            BodyMemory.BodyReservation bodyMemory) {
        this.api = api;
        this.settings = settings;
        this.connection = connection;
        this.bodyMemory = bodyMemory;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!closing && (!pipelined.isEmpty() || mustWait(message))) {
            pipelined.add(message);
        } else {
            handle(context, message);
        }
    }

    private boolean mustWait(Object message) {
        return message instanceof HttpRequest && isAnsweringRead();
    }

    private boolean isAnsweringRead() {
        return !closing && running != null && RoutedRequest.isRead(running.method());
    }

    private void handle(ChannelHandlerContext context, Object message) {
        try {
            if (!closing && message instanceof HttpRequest request) {
                begin(context, request);
            } else if (!closing && message instanceof HttpContent content) {
                receive(context, content);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) {
        if (running != null) {
            // No client sends a request without waiting for the result of its command.
            close(context);
            return;
        }
        ignoredBytes = 0;
        if (request.decoderResult().isFailure()) {
            closing = true;
            respond(context, request, malformed(request.decoderResult()));
            return;
        }
        RequestTarget target = RequestTarget.parse(request.uri());
        if (target == null) {
            respond(
                    context,
                    request,
                    Problem.of(
                            400,
                            "malformed_request",
                            "the path or a parameter contains an invalid escape sequence"));
            return;
        }
        boolean isRead = RoutedRequest.isRead(request.method());
        HealthPath health = HealthPath.of(target);
        if (health != null && isRead) {
            checkHealth(context, request, health, target);
        } else if (settings.get().tls() != null
                && context.pipeline().get(SslHandler.class) == null) {
            respond(
                    context,
                    request,
                    Problem.of(
                            400,
                            "tls_required",
                            "this endpoint requires HTTPS; only health checks are available over plain HTTP"));
        } else if (!target.isRoutable()) {
            respond(context, request, Errors.notFound(target.path()));
        } else if (isRead) {
            route(
                    context,
                    new RoutedRequest(request, target, context.channel()),
                    Unpooled.EMPTY_BUFFER);
        } else if (HttpUtil.getContentLength(request, 0L) > HttpServer.MAXIMUM_REQUEST_BYTES) {
            refuse(context, request, tooLarge());
        } else if (!bodyMemory.growTo(HttpUtil.getContentLength(request, 0L))) {
            refuse(context, request, bodyMemoryExhausted());
        } else {
            incomplete =
                    new IncompleteCommand(
                            new RoutedRequest(request, target, context.channel()),
                            Unpooled.buffer());
            if (HttpUtil.is100ContinueExpected(request)) {
                var _ =
                        context.write(
                                new DefaultFullHttpResponse(
                                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        }
    }

    private void receive(ChannelHandlerContext context, HttpContent content) {
        int length = content.content().readableBytes();
        IncompleteCommand command = incomplete;
        if (command == null) {
            ignoredBytes += length;
            if (ignoredBytes > IGNORED_BODY_LIMIT_BYTES) {
                close(context);
            }
        } else if (content.decoderResult().isFailure()) {
            refuse(context, command.request().head(), malformed(content.decoderResult()));
        } else if (command.body().readableBytes() + length > HttpServer.MAXIMUM_REQUEST_BYTES) {
            refuse(context, command.request().head(), tooLarge());
        } else if (!bodyMemory.growTo(command.body().readableBytes() + length)) {
            refuse(context, command.request().head(), bodyMemoryExhausted());
        } else {
            command.body().writeBytes(content.content());
            if (content instanceof LastHttpContent) {
                complete(context, command);
            }
        }
    }

    private void complete(ChannelHandlerContext context, IncompleteCommand command) {
        Problem problem = decompress(command.request().head().headers(), command.body());
        if (problem == null) {
            incomplete = null;
            route(context, command.request(), command.body());
        } else {
            refuse(context, command.request().head(), problem);
        }
    }

    /// Replaces a compressed body. Returns why that is not possible, or null.
    private @Nullable Problem decompress(HttpHeaders headers, ByteBuf body) {
        String encoding = headers.get(HttpHeaderNames.CONTENT_ENCODING);
        headers.remove(HttpHeaderNames.CONTENT_ENCODING);
        if (encoding == null || !body.isReadable()) {
            return null;
        }
        byte[] plain;
        try {
            plain = BodyEncoding.decompressed(body, encoding, HttpServer.MAXIMUM_REQUEST_BYTES + 1);
        } catch (IOException _) {
            return Problem.of(
                    400,
                    "malformed_request",
                    "the body is not compressed as the header Content-Encoding says");
        }
        if (plain.length > HttpServer.MAXIMUM_REQUEST_BYTES) {
            return tooLarge();
        } else if (!bodyMemory.growTo(plain.length)) {
            return bodyMemoryExhausted();
        }
        body.clear().writeBytes(plain);
        headers.remove(HttpHeaderNames.TRANSFER_ENCODING)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, plain.length);
        return null;
    }

    private void route(ChannelHandlerContext context, RoutedRequest request, ByteBuf body) {
        running = request.head();
        connection.commanded();
        context.fireChannelRead(request.begin(body));
    }

    private void checkHealth(
            ChannelHandlerContext context,
            HttpRequest request,
            HealthPath health,
            RequestTarget target) {
        if (!PRIMARY.equals(health)) {
            respond(context, request, api.health(health, target));
            return;
        }
        if (context.channel().remoteAddress() instanceof InetSocketAddress proxy) {
            api.recordProxyCheck(
                    proxy.getAddress(), request.headers().get("X-Haproxy-Server-State", ""));
        }
        ReadResponse settled = api.primaryIfSettled(target);
        if (settled != null) {
            respond(context, request, settled);
        } else {
            running = request;
            connection.commanded();
            awaitPrimary(context, request, target, api.demandReading());
        }
    }

    /// Polls until the answer to `/primary` is settled, without blocking the event loop.
    private void awaitPrimary(
            ChannelHandlerContext context,
            HttpRequest request,
            RequestTarget target,
            Monotonic demanded) {
        ReadResponse answer =
                api.isLate(demanded) ? api.health(PRIMARY, target) : api.primaryIfSettled(target);
        if (answer != null) {
            respond(context, request, answer);
            finish(context);
        } else if (context.channel().isActive()) {
            var _ =
                    context.executor()
                            .schedule(
                                    () -> awaitPrimary(context, request, target, demanded),
                                    POLL_INTERVAL_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (!(event instanceof RequestTimeout(Duration limit))) {
            super.userEventTriggered(context, event);
        } else if (incomplete != null && !closing && context.channel().isWritable()) {
            refuse(
                    context,
                    incomplete.request().head(),
                    Problem.of(
                            408,
                            "request_timeout",
                            "the request was not received completely within %d s"
                                    .formatted(limit.toSeconds())));
        } else {
            close(context);
        }
    }

    static Problem tooLarge() {
        return Problem.of(
                413,
                "request_too_large",
                "the body is larger than %d bytes".formatted(HttpServer.MAXIMUM_REQUEST_BYTES));
    }

    private static Problem bodyMemoryExhausted() {
        return Problem.of(
                503,
                "busy",
                "The bodies of concurrent requests exceed the limit of %d bytes. Retry later."
                        .formatted(BodyMemory.LIMIT_BYTES));
    }

    private static Problem malformed(DecoderResult result) {
        return switch (result.cause()) {
            case TooLongHttpLineException _ ->
                    Problem.of(414, "request_too_large", "the request line is too long");
            case TooLongHttpHeaderException _ ->
                    Problem.of(431, "request_too_large", "the headers are too large");
            case null, default ->
                    Problem.of(400, "malformed_request", "this is not an HTTP request");
        };
    }

    /// Responds to a request that is still being sent, and closes the connection.
    private void refuse(ChannelHandlerContext context, HttpRequest request, Problem problem) {
        closing = true;
        discardBody();
        var _ = context.writeAndFlush(frame(request, response(Errors.of(request.uri(), problem))));
        if (context.channel() instanceof DuplexChannel channel) {
            var _ = channel.shutdownOutput();
        }
        var _ =
                context.executor()
                        .schedule(
                                () -> close(context),
                                LINGER_TIMEOUT.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    private void respond(ChannelHandlerContext context, HttpRequest request, Problem problem) {
        respond(context, request, Errors.of(request.uri(), problem));
    }

    private void respond(ChannelHandlerContext context, HttpRequest request, ReadResponse answer) {
        send(context, request, response(answer), context.voidPromise());
    }

    private void send(
            ChannelHandlerContext context,
            HttpRequest request,
            FullHttpResponse response,
            ChannelPromise promise) {
        connection.answered();
        closing |= !HttpUtil.isKeepAlive(request);
        if (closing) {
            var _ =
                    context.writeAndFlush(frame(request, response), promise.unvoid())
                            .addListener(ChannelFutureListener.CLOSE);
        } else {
            var _ = context.write(frame(request, response), promise);
        }
    }

    private static FullHttpResponse response(ReadResponse answer) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(answer.status()),
                        Unpooled.wrappedBuffer(answer.body()),
                        TRUSTED_HEADERS,
                        TRUSTED_HEADERS);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, answer.type().header());
        return response;
    }

    /// Sets the length, and omits the body for `HEAD` and `OPTIONS`.
    private FullHttpResponse frame(HttpRequest request, FullHttpResponse response) {
        ByteBuf body = response.content();
        boolean isOptions = request.method().equals(HttpMethod.OPTIONS);
        response.headers()
                .setInt(HttpHeaderNames.CONTENT_LENGTH, isOptions ? 0 : body.readableBytes());
        if (isOptions || request.method().equals(HttpMethod.HEAD)) {
            body.skipBytes(body.readableBytes());
        }
        addCommonHeaders(request, response.headers());
        return response;
    }

    private void addCommonHeaders(HttpRequest request, HttpHeaders headers) {
        settings.get().extraHeaders().forEach(headers::set);
        if (closing) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (!request.protocolVersion().isKeepAliveDefault()) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
    }

    /// Receives the responses of the controllers.
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        HttpRequest request = running;
        if (request == null || !RoutedRequest.isRead(request.method())) {
            if (message instanceof HttpResponse response) {
                settings.get().extraHeaders().forEach(response.headers()::set);
            }
            if (message instanceof LastHttpContent) {
                connection.answered();
            }
            var _ = context.write(message, promise);
        } else if (message instanceof FullHttpResponse response) {
            send(context, request, response, promise);
        } else {
            writeStream(context, request, message, promise);
        }
        if (message instanceof LastHttpContent) {
            finish(context);
        }
    }

    /// A stream is not chunked. It ends with its connection.
    private void writeStream(
            ChannelHandlerContext context,
            HttpRequest request,
            Object message,
            ChannelPromise promise) {
        closing = true;
        if (message instanceof HttpResponse head) {
            head.headers().remove(HttpHeaderNames.TRANSFER_ENCODING);
            addCommonHeaders(request, head.headers());
            context.executor().execute(() -> resume(context));
        }
        var written = context.writeAndFlush(message, promise.unvoid());
        if (message instanceof LastHttpContent) {
            var _ = written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    private void finish(ChannelHandlerContext context) {
        running = null;
        var _ = RoutedRequest.takeBody(context.channel());
        bodyMemory.release();
        context.flush();
        context.executor().execute(() -> resume(context));
    }

    /// Continues with the pipelined requests, and then with reading from the socket.
    private void resume(ChannelHandlerContext context) {
        if (!pipelined.isEmpty()) {
            while (context.channel().isWritable()
                    && !pipelined.isEmpty()
                    && !mustWait(pipelined.peek())) {
                handle(context, pipelined.remove());
            }
            channelReadComplete(context);
        }
        if (readDeferred) {
            read(context);
        }
    }

    /// No more requests are read while earlier ones are waiting or the client is not reading its
    /// responses. Otherwise they would accumulate in memory. Reading also pauses during a read
    /// request, because a client such as `nc` closes its output after the request, and reading the
    /// end of the input would close the connection before the response.
    @Override
    public void read(ChannelHandlerContext context) {
        readDeferred = isAnsweringRead() || !pipelined.isEmpty() || !context.channel().isWritable();
        if (!readDeferred) {
            context.read();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
        context.fireChannelReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        context.fireChannelWritabilityChanged();
        if (context.channel().isWritable()) {
            context.executor().execute(() -> resume(context));
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        closing = true;
        pipelined.forEach(ReferenceCountUtil::release);
        pipelined.clear();
        discardBody();
    }

    private void discardBody() {
        if (incomplete != null) {
            incomplete.body().release();
            incomplete = null;
        }
        bodyMemory.release();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // Clients routinely reset connections and fail TLS handshakes.
        LOG.debug("closing a REST API connection: {}", cause.toString());
        close(context);
    }

    private void close(ChannelHandlerContext context) {
        closing = true;
        var _ = context.close();
    }
}
