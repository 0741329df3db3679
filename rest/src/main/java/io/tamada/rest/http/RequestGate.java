package io.tamada.rest.http;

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
import io.tamada.rest.RestSettings;
import io.tamada.rest.RestTls;
import io.tamada.rest.health.HealthCheck;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stands before the routes: answers everything that is read, at once and on the event loop,
/// refuses what has no place, and lets commands through.
///
/// Load balancers ask for little else than health, so that path stays short: no route matching by
/// reflection, no thread hand-over, no rendering.
///
/// Agents, ours and Patroni's, are kept waiting for a moment when they ask for the status:
/// they compare positions in a race. With quorum commit one standby alone may have what was
/// acknowledged a moment ago; the position of a second ago would let another one be promoted
/// without it.
final class RequestGate extends ChannelDuplexHandler {

    private static final Logger LOG = LoggerFactory.getLogger(RequestGate.class);

    /// A read request has no business with a body; more than this ends the connection.
    private static final int IGNORED_BODY_LIMIT_BYTES = 64 * 1024;

    /// How long a client that is refused while it still sends may take to read why: a connection
    /// that is closed over unread bytes is reset, and the answer is lost.
    private static final Duration READS_WHY = Duration.ofSeconds(2);

    private static final Answer TOO_LARGE =
            Answer.error(
                    413,
                    "the body is larger than %d bytes".formatted(HttpServer.MAXIMUM_REQUEST_BYTES));

    /// Tells the gate that the request it is reading takes too long.
    record Late(Duration limit) {}

    private static final Route.Read STATUS = new Route.Document(Route.Kind.STATUS);
    private static final Route.Read PRIMARY = new Route.Health(HealthCheck.PRIMARY);
    private static final int LOOK_AGAIN_MILLIS = 2;

    private final ReadApi api;
    private final Supplier<RestSettings> settings;
    private final Connection connection;

    /// The fate of the body of the request that is being read.
    private enum Body {
        PASSED_ON,
        IGNORED
    }

    private Body body = Body.IGNORED;
    private long bodyBytes;

    /// The command whose body is still coming in; null for none.
    private @Nullable HttpRequest incomplete;

    private boolean commandRunning;
    private boolean closing;
    private boolean readsHeldBack;

    RequestGate(ReadApi api, Supplier<RestSettings> settings, Connection connection) {
        this.api = api;
        this.settings = settings;
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
        if (closing) {
            ReferenceCountUtil.release(message);
            return;
        }
        if (message instanceof HttpRequest request) {
            begin(context, request);
        } else if (message instanceof HttpContent content) {
            proceed(context, content);
        } else {
            super.channelRead(context, message);
        }
    }

    private void begin(ChannelHandlerContext context, HttpRequest request) throws Exception {
        if (commandRunning) {
            // Answers must leave in the order of the requests. Nobody who sends commands sends
            // them without waiting for the answer.
            ReferenceCountUtil.release(request);
            closing = true;
            var _ = context.close();
            return;
        }
        body = Body.IGNORED;
        bodyBytes = 0;
        if (request.decoderResult().isFailure()) {
            ReferenceCountUtil.release(request);
            closing = true;
            send(context, request, malformed(request.decoderResult()));
            return;
        }
        Target target = Target.parse(request.uri());
        Route route = target == null ? null : api.route(target.path());
        HttpMethod method = request.method();
        if (target == null || route == null) {
            respond(
                    context,
                    request,
                    target == null
                            ? Answer.error(400, "the path or a parameter has a broken escape")
                            : Answer.error(404, "there is nothing at " + target.path()));
        } else if (!route.isHealthCheck(method.name()) && lacksTls(context)) {
            respond(context, request, Answer.error(400, "all but health checks needs https here"));
        } else if (isRead(method)) {
            if (route.read() instanceof Route.Stream && method.equals(HttpMethod.GET)) {
                stream(context, request, target);
                return;
            }
            if (PRIMARY.equals(route.read())
                    && context.channel().remoteAddress() instanceof InetSocketAddress proxy) {
                api.monitoring()
                        .checkedBy(
                                proxy.getAddress(),
                                request.headers().get("X-Haproxy-Server-State", ""));
            }
            if (STATUS.equals(route.read()) && isAgent(request)) {
                Monotonic demanded = defer();
                answerWhenReady(
                        context,
                        request,
                        () ->
                                api.isReadSince(demanded) || api.isLate(demanded)
                                        ? api.statusReadSince(demanded)
                                        : null);
                return;
            }
            if (PRIMARY.equals(route.read())) {
                answerPrimary(context, request, target);
                return;
            }
            respond(
                    context,
                    request,
                    route.read() == null
                            ? Answer.notAllowed(route, method.name())
                            : api.answer(route.read(), target));
        } else if (HttpUtil.getContentLength(request, 0L) > HttpServer.MAXIMUM_REQUEST_BYTES) {
            refuse(context, request, TOO_LARGE);
            ReferenceCountUtil.release(request);
        } else if (route.commands().contains(method.name())) {
            body = Body.PASSED_ON;
            commandRunning = true;
            incomplete = request;
            super.channelRead(context, request);
        } else {
            respond(context, request, Answer.notAllowed(route, method.name()));
        }
    }

    private void stream(ChannelHandlerContext context, HttpRequest request, Target target) {
        String lastId = request.headers().get("Last-Event-ID", "");
        EventCursor cursor =
                EventCursor.parse(
                        lastId.isBlank() ? target.query().getOrDefault("after", "") : lastId);
        if (cursor == null) {
            respond(context, request, ReadApi.NO_CURSOR);
        } else if (!api.streams.tryAcquire()) {
            respond(context, request, Answer.error(503, "too many streams are open"));
        } else {
            closing = true;
            connection.commanded();
            new EventStream(context, api.monitoring(), cursor)
                    .start(response(request, ReadApi.STREAM_HEAD).headers(), api.streams::release);
            ReferenceCountUtil.release(request);
        }
    }

    private boolean lacksTls(ChannelHandlerContext context) {
        RestTls tls = settings.get().tls();
        return tls != null && context.pipeline().get(SslHandler.class) == null;
    }

    private static boolean isAgent(HttpRequest request) {
        String name = request.headers().get(HttpHeaderNames.USER_AGENT);
        return name != null && (name.startsWith("Tamada/") || name.startsWith("Patroni/"));
    }

    /// Marks the request as one that is answered later, and has the server queried again.
    ///
    /// @return the moment from which a reading is new enough.
    private Monotonic defer() {
        commandRunning = true;
        connection.commanded();
        return api.demandReading();
    }

    private void answerPrimary(ChannelHandlerContext context, HttpRequest request, Target target) {
        Answer settled = api.primaryIfSettled(target);
        if (settled != null) {
            respond(context, request, settled);
            return;
        }
        Monotonic demanded = defer();
        answerWhenReady(
                context,
                request,
                () ->
                        api.isLate(demanded)
                                ? api.answer(PRIMARY, target)
                                : api.primaryIfSettled(target));
    }

    /// Polls until there is an answer, without blocking the event loop.
    private void answerWhenReady(
            ChannelHandlerContext context, HttpRequest request, Supplier<@Nullable Answer> poll) {
        if (!context.channel().isActive()) {
            ReferenceCountUtil.release(request);
            return;
        }
        Answer answer = poll.get();
        if (answer != null) {
            commandRunning = false;
            respond(context, request, answer);
            context.flush();
        } else {
            var _ =
                    context.executor()
                            .schedule(
                                    () -> answerWhenReady(context, request, poll),
                                    LOOK_AGAIN_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private static boolean isRead(HttpMethod method) {
        return method.equals(HttpMethod.GET)
                || method.equals(HttpMethod.HEAD)
                || method.equals(HttpMethod.OPTIONS);
    }

    private void proceed(ChannelHandlerContext context, HttpContent content) throws Exception {
        bodyBytes += content.content().readableBytes();
        HttpRequest command = incomplete;
        if (body == Body.PASSED_ON) {
            if (command != null && bodyBytes > HttpServer.MAXIMUM_REQUEST_BYTES) {
                content.release();
                refuse(context, command, TOO_LARGE);
                return;
            }
            if (content instanceof LastHttpContent) {
                incomplete = null;
                connection.commanded();
            }
            super.channelRead(context, content);
            return;
        }
        content.release();
        if (bodyBytes > IGNORED_BODY_LIMIT_BYTES) {
            closing = true;
            var _ = context.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (!(event instanceof Late(Duration limit))) {
            super.userEventTriggered(context, event);
        } else if (incomplete != null && !closing && context.channel().isWritable()) {
            refuse(
                    context,
                    incomplete,
                    Answer.error(
                            408,
                            "the request has not come in whole within %d s"
                                    .formatted(limit.toSeconds())));
        } else {
            closing = true;
            var _ = context.close();
        }
    }

    /// Answers a request that is still being sent, and ends the connection.
    private void refuse(ChannelHandlerContext context, HttpRequest request, Answer answer) {
        incomplete = null;
        closing = true;
        var _ = context.writeAndFlush(response(request, answer));
        if (context.channel() instanceof DuplexChannel channel) {
            var _ = channel.shutdownOutput();
        }
        var _ =
                context.executor()
                        .schedule(
                                () -> {
                                    var _ = context.close();
                                },
                                READS_WHY.toMillis(),
                                TimeUnit.MILLISECONDS);
    }

    private static Answer malformed(DecoderResult result) {
        return switch (result.cause()) {
            case TooLongHttpLineException _ -> Answer.error(414, "the request line is too long");
            case TooLongHttpHeaderException _ -> Answer.error(431, "the headers are too large");
            case null, default -> Answer.error(400, "this is not an HTTP request");
        };
    }

    private void respond(ChannelHandlerContext context, HttpRequest request, Answer answer) {
        connection.answered();
        send(context, request, answer);
        ReferenceCountUtil.release(request);
    }

    private void send(ChannelHandlerContext context, HttpRequest request, Answer answer) {
        FullHttpResponse response = response(request, answer);
        if (!closing && HttpUtil.isKeepAlive(request)) {
            var _ = context.write(response, context.voidPromise());
        } else {
            closing = true;
            var _ = context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
        }
    }

    private FullHttpResponse response(HttpRequest request, Answer answer) {
        boolean bodiless = request.method().equals(HttpMethod.OPTIONS);
        FullHttpResponse response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(answer.status()),
                        bodiless || request.method().equals(HttpMethod.HEAD)
                                ? Unpooled.EMPTY_BUFFER
                                : Unpooled.wrappedBuffer(answer.body()),
                        TRUSTED_HEADERS,
                        TRUSTED_HEADERS);
        HttpHeaders headers = response.headers();
        headers.set(HttpHeaderNames.CONTENT_TYPE, answer.type().header());
        headers.set(
                HttpHeaderNames.CONTENT_LENGTH,
                Integer.toString(bodiless ? 0 : answer.body().length));
        if (answer.type() == Answer.ContentType.HTML) {
            headers.set(HttpHeaderNames.CONTENT_SECURITY_POLICY, PageFile.POLICY);
        }
        if (answer.allow() != null) {
            headers.set(HttpHeaderNames.ALLOW, answer.allow());
        }
        settings.get().extraHeaders().forEach(headers::set);
        boolean keepAlive = !closing && HttpUtil.isKeepAlive(request);
        if (!keepAlive) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (!request.protocolVersion().isKeepAliveDefault()) {
            headers.set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        return response;
    }

    /// Our own header values are known to be clean; checking them costs as much as the rest.
    private static final DefaultHttpHeadersFactory TRUSTED_HEADERS =
            DefaultHttpHeadersFactory.headersFactory().withValidation(false);

    /// While the client does not take its answers, no more of its requests are read: otherwise
    /// they would pile up here. Reading goes on only after this event has been passed on.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        context.flush();
        if (context.channel().isWritable()) {
            super.channelReadComplete(context);
        } else {
            readsHeldBack = true;
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
        super.channelWritabilityChanged(context);
        if (readsHeldBack && context.channel().isWritable()) {
            readsHeldBack = false;
            super.channelReadComplete(context);
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise)
            throws Exception {
        if (message instanceof HttpResponse response) {
            settings.get().extraHeaders().forEach(response.headers()::set);
        }
        if (message instanceof LastHttpContent) {
            commandRunning = false;
            connection.answered();
        }
        super.write(context, message, promise);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // A client that resets its connection or fails a TLS handshake is no event of ours.
        LOG.debug("closing a connection of the API: {}", cause.toString());
        closing = true;
        var _ = context.close();
    }
}
