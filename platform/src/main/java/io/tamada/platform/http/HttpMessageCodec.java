package io.tamada.platform.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import io.tamada.platform.json.BoundedJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encodes one request and decodes its response with Netty's HTTP codec. The caller does the I/O.
final class HttpMessageCodec implements AutoCloseable {

    private static final int HEADER_LIMIT_BYTES = 64 * 1024;

    /// Callers parse a body into a tree. The largest legitimate one lists about 8,000 backups.
    private static final int MAX_TOKENS = 400_000;

    /// The documents of the REST API have more bytes than this for each token.
    private static final int BYTES_PER_TOKEN = 3;

    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new HttpClientCodec(
                            new HttpDecoderConfig().setMaxHeaderSize(HEADER_LIMIT_BYTES),
                            /* parseHttpAfterConnectRequest= */ false,
                            /* failOnMissingResponse= */ false));
    private final int bodyLimitBytes;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private @Nullable HttpResponse head;

    /// @param bodyLimitBytes see [WebClient#bodyLimitBytes].
    HttpMessageCodec(int bodyLimitBytes) {
        this.bodyLimitBytes = bodyLimitBytes;
    }

    /// Loads and initializes Netty's classes, which can take longer than a request's timeout.
    static void preload() {
        byte[] response = "HTTP/1.1 204 No Content\r\n\r\n".getBytes(StandardCharsets.UTF_8);
        try (HttpMessageCodec codec = new HttpMessageCodec(0)) {
            var _ = codec.encode(WebRequest.of("GET", "", null), "/");
            var _ = codec.decode(response, response.length);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// @param target the second word of the request line.
    byte[] encode(WebRequest request, String target) throws IOException {
        String text = request.body();
        var message =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.valueOf(request.method()),
                        target,
                        Unpooled.copiedBuffer(text == null ? "" : text, StandardCharsets.UTF_8));
        request.headers().forEach(message.headers()::set);
        if (text != null) {
            message.headers().setInt("Content-Length", message.content().readableBytes());
        }
        channel.writeOutbound(message);
        var bytes = new ByteArrayOutputStream();
        for (ByteBuf part; (part = channel.readOutbound()) != null; part.release()) {
            part.readBytes(bytes, part.readableBytes());
        }
        return bytes.toByteArray();
    }

    /// Returns the response once it is complete, and null while more input is needed.
    @Nullable WebResponse decode(byte[] input, int length) throws IOException {
        channel.writeInbound(Unpooled.copiedBuffer(input, 0, length));
        return drain();
    }

    /// Returns a response whose body ends with the connection.
    WebResponse endOfInput() throws IOException {
        channel.finish();
        WebResponse response = drain();
        if (response == null) {
            throw new IOException(
                    head == null
                            ? "the connection was closed without an answer"
                            : "its answer is incomplete");
        }
        return response;
    }

    private @Nullable WebResponse drain() throws IOException {
        for (HttpObject part; (part = channel.readInbound()) != null; ) {
            try {
                if (append(part) && head != null) {
                    return response(head);
                }
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        return null;
    }

    /// Returns whether the part completes the response. Interim responses (1xx) are skipped.
    private boolean append(HttpObject part) throws IOException {
        if (part.decoderResult().isFailure()) {
            throw new IOException("its answer is not HTTP", part.decoderResult().cause());
        }
        if (part instanceof HttpResponse response
                && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
            head = response;
            if (bodyLimitBytes == WebClient.IGNORE_BODY) {
                return true;
            }
            requireWithinLimit(HttpUtil.getContentLength(response, 0L));
        }
        if (head != null && part instanceof HttpContent chunk) {
            requireWithinLimit((long) body.size() + chunk.content().readableBytes());
            chunk.content().readBytes(body, chunk.content().readableBytes());
        }
        return part instanceof LastHttpContent;
    }

    private void requireWithinLimit(long bytes) throws IOException {
        if (bytes > bodyLimitBytes) {
            throw new IOException("its answer is too large");
        }
    }

    private WebResponse response(HttpResponse complete) throws IOException {
        String text = body.toString(StandardCharsets.UTF_8);
        int maxTokens = Math.min(MAX_TOKENS, bodyLimitBytes / BYTES_PER_TOKEN);
        if (text.length() > maxTokens
                && BoundedJson.countTokens(new StringReader(text), maxTokens) > maxTokens) {
            throw new IOException("its answer has too many JSON names, values and brackets");
        }
        SortedMap<String, String> headers = new TreeMap<>();
        complete.headers()
                .forEach(header ->
                        headers.put(header.getKey().toLowerCase(Locale.ROOT), header.getValue()));
        return new WebResponse(complete.status().code(), headers, text);
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }
}
