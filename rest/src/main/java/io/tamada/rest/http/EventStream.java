package io.tamada.rest.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.tamada.rest.Monitoring;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/// Server-sent events to one client, on its connection's event loop. [Connection] drops a client
/// that does not read; it comes back with `Last-Event-ID`.
final class EventStream {

    private static final long LOOK_EVERY_MILLIS = 250;
    private static final int LOOKS_TO_HEARTBEAT = 60;

    private final ChannelHandlerContext context;
    private final Monitoring source;
    private final EventCursor cursor;
    private int quietLooks;

    EventStream(ChannelHandlerContext context, Monitoring source, EventCursor cursor) {
        this.context = context;
        this.source = source;
        this.cursor = cursor;
    }

    void start(HttpHeaders headers, Runnable onEnd) {
        headers.remove(HttpHeaderNames.CONTENT_LENGTH)
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
        var _ =
                context.writeAndFlush(
                        new DefaultHttpResponse(
                                HttpVersion.HTTP_1_1, HttpResponseStatus.OK, headers));
        var looks =
                context.executor()
                        .scheduleWithFixedDelay(
                                this::look, 0, LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
        var _ =
                context.channel()
                        .closeFuture()
                        .addListener(
                                _ -> {
                                    looks.cancel(false);
                                    onEnd.run();
                                });
    }

    private void look() {
        StringBuilder text = new StringBuilder();
        for (Monitoring.Event event : cursor.advance(source)) {
            text.append("id: ")
                    .append(event.seq())
                    .append("\ndata: ")
                    .append(event.json())
                    .append("\n\n");
        }
        if (!text.isEmpty() || ++quietLooks == LOOKS_TO_HEARTBEAT) {
            quietLooks = 0;
            var _ =
                    context.writeAndFlush(
                            new DefaultHttpContent(
                                    Unpooled.copiedBuffer(
                                            text.isEmpty() ? ":\n\n" : text,
                                            StandardCharsets.UTF_8)));
        }
    }
}
